//! The titles of the ten lessons, and helpers that describe links to their sections.

/// The lesson titles, starting with lesson 1. All other code gets the titles from here.
pub const LESSON_TITLES: [&str; 10] = [
    "Core Operations & Single-Node Design",
    "Consistent Hashing",
    "Replication",
    "CAP Theorem & Consistency Models",
    "LSM-Tree Storage Engine",
    "Gossip Protocol & Failure Detection",
    "Conflict Resolution",
    "Hinted Handoff & Anti-Entropy",
    "TTL & Eviction",
    "Mock Interview",
];

/// The number of lessons in the course.
pub const LESSON_COUNT: u8 = LESSON_TITLES.len() as u8;

/// The lesson number of the optional chapter for staff interviews, which follows the ten lessons.
pub const STAFF_CHAPTER: u8 = LESSON_COUNT + 1;

/// The title of the optional chapter for staff interviews.
pub const STAFF_CHAPTER_TITLE: &str = "Staff-level follow-ups";

/// Returns the title of the lesson with the 1-based `number`, or `None` if there is no such lesson.
#[must_use]
pub fn lesson_title(number: u8) -> Option<&'static str> {
    if number == STAFF_CHAPTER {
        return Some(STAFF_CHAPTER_TITLE);
    }
    let index = usize::from(number).checked_sub(1)?;
    LESSON_TITLES.get(index).copied()
}

/// Returns the lesson that `anchor` is in. A question of any `lesson` can link to a deep dive of the staff-level chapter.
fn lesson_for_anchor(lesson: u8, anchor: &str) -> u8 {
    let number = anchor.get(..2).and_then(|number| number.parse().ok());
    number
        .filter(|number| *number == STAFF_CHAPTER)
        .unwrap_or(lesson)
}

/// Formats an anchor as a reading reference, such as `lesson 2, Consistent Hashing: "A ring"`.
pub(crate) fn reading_reference(lesson: u8, anchor: &str) -> String {
    let lesson = lesson_for_anchor(lesson, anchor);
    let title = lesson_title(lesson).unwrap_or_default();
    match anchor_heading(anchor) {
        Some(heading) => format!("lesson {lesson}, {title}: \"{heading}\""),
        None => format!("lesson {lesson}, {title}"),
    }
}

/// Returns the last sentence of a hint, which points to the lesson. It names the heading, because the learner may
/// already be on the lesson's page.
pub(crate) fn hint_reference(lesson: u8, anchor: &str) -> String {
    let lesson = lesson_for_anchor(lesson, anchor);
    match anchor_heading(anchor) {
        Some(heading) => format!("Lesson {lesson} covers this under \"{heading}\"."),
        None => format!("Lesson {lesson} covers this."),
    }
}

/// Terms whose capitals or hyphens an anchor loses. This crate can't read the lessons, so a test in `kvorum-course`
/// checks that every heading that the bank links to comes back exactly. An underscore stands for a space.
const HEADING_TERMS: &str = "size-tiered 60-second ANY API B-tree Bloom CAP CRDT CRDTs DynamoDB LFU LRU LSM Lifeguard Merkle N \
    OR-Set PACELC R Raft ReadIndex Redis_Cluster Redis S3-FIFO SLOs SSTables SWIM TTL TTLs TinyLFU W anti-entropy \
    check-quorum compare-and-set follow-up happens-before high-level leader-based multi-leader multi-region pre-vote \
    non-functional single-leader stale-fill trade-offs two-phase write-ahead write-behind \
    cache-aside write-through MVCC AP CP";

/// The heading that an anchor names: `05-lsm-tree#sstables` is "SSTables". Returns `None` if the anchor names a
/// whole lesson.
#[must_use]
pub fn anchor_heading(anchor: &str) -> Option<String> {
    let (_, slug) = anchor.split_once('#')?;
    let mut words = format!(" {} ", slug.replace('-', " "));
    for term in HEADING_TERMS.split_whitespace() {
        let term = term.replace('_', " ");
        let plain = term.to_lowercase().replace('-', " ");
        words = words.replace(&format!(" {plain} "), &format!(" {term} "));
    }
    let mut chars = words.trim().chars();
    let first = chars.next()?;
    Some(first.to_uppercase().chain(chars).collect())
}

#[cfg(test)]
mod tests {
    use super::{hint_reference, reading_reference};

    #[test]
    fn an_anchor_is_displayed_as_its_lesson_and_heading() {
        assert_eq!(
            hint_reference(2, "11-staff-follow-ups#secondary-indexes"),
            "Lesson 11 covers this under \"Secondary indexes\"."
        );
        assert_eq!(
            reading_reference(2, "02-consistent-hashing#hot-keys-stay-hot"),
            "lesson 2, Consistent Hashing: \"Hot keys stay hot\""
        );
        assert_eq!(
            reading_reference(2, "02-consistent-hashing"),
            "lesson 2, Consistent Hashing"
        );
        assert_eq!(
            hint_reference(2, "02-consistent-hashing#a-ring"),
            "Lesson 2 covers this under \"A ring\"."
        );
        assert_eq!(
            hint_reference(2, "02-consistent-hashing"),
            "Lesson 2 covers this."
        );
    }
}
