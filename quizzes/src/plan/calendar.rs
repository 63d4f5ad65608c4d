//! Writes the plan as an iCalendar file (RFC 5545), with an all-day event for each day until the interview.

use jiff::Timestamp;
use jiff::civil::Date;

use crate::path_plan::task::capitalize;
use crate::path_plan::{PathPlan, Task, short_names, total_minutes};
use crate::typed::today;

/// The maximum length of a line without its line ending, in bytes.
const LINE_BYTES_MAX: usize = 75;
/// Some calendars ignore a cancellation in a file, and a plan without a date has no known last day to cancel up to.
const LAST_DAY_ADVICE: &str = " This is the plan's last day, so delete any later Kvorum events.";
const MINUTE_MS: i64 = 60_000;

impl PathPlan {
    /// Returns the plan as an iCalendar file. An event's id depends only on its date, so importing a newer file updates
    /// the events, and cancels those up to an earlier plan's later interview. `home` is the address of the course's home page, if it is on the web.
    #[must_use]
    pub fn to_icalendar(&self, home: Option<&str>) -> String {
        let is_address = |home: &&str| {
            (home.starts_with("https://") || home.starts_with("http://"))
                && home.chars().all(|letter| letter.is_ascii_graphic())
        };
        let home = home.filter(is_address);
        let mut file = CalendarFile {
            text: String::new(),
            now_ms: self.now_ms,
        };
        file.push_line("BEGIN:VCALENDAR");
        file.push_line("VERSION:2.0");
        file.push_line("PRODID:-//Kvorum//Study plan//EN");
        let dates = today(self.now_ms).series(jiff::Span::new().days(1));
        for ((ahead, tasks), date) in (0..).zip(self.days()).zip(dates.clone()) {
            let is_done = !tasks.is_empty() && !tasks.iter().any(Task::is_open);
            let tasks = Vec::from_iter(tasks.iter().filter(|it| it.is_open()).cloned());
            let (minutes, names) = (total_minutes(&tasks), short_names(&tasks));
            let title = match self.settings.days == Some(ahead) {
                true => "Kvorum: interview day".to_owned(),
                false if is_done => "Kvorum: done for today".to_owned(),
                false if tasks.is_empty() => "Kvorum: free practice".to_owned(),
                false => format!("Kvorum, {minutes} min: {}", names.join(", ")),
            };
            let tasks = tasks.iter().map(|task| describe_task(task, home));
            let advice = format!(
                "The plan adapts to your answers. For the current one, open {}.",
                home.unwrap_or("the path in the course, or run kvorum plan")
            );
            let mut description = String::from_iter(tasks) + &advice;
            if self.settings.days == Some(ahead) {
                description += LAST_DAY_ADVICE;
            }
            file.push_event(date, &title, &description, home, EventStatus::Confirmed);
        }
        let earlier = (0..=self.days_ever_planned).zip(dates);
        for (_, date) in earlier.skip(self.days().count()) {
            let (title, advice) = (
                "Kvorum: canceled",
                "Your plan has changed. Delete this event.",
            );
            file.push_event(date, title, advice, None, EventStatus::Canceled);
        }
        file.push_line("END:VCALENDAR");
        file.text
    }
}

/// Returns a task's line in an event, followed by a line for each challenge in its unit, or by the way to its sitting.
fn describe_task(task: &Task, home: Option<&str>) -> String {
    let mut line = format!(
        "- {} ({} min)\n",
        capitalize(&task.instruction()),
        task.minutes
    );
    if task.is_sitting() {
        let folder = home.and_then(|it| it.strip_suffix("index.html"));
        line += &match folder.or(home.filter(|it| it.ends_with('/'))) {
            Some(folder) => format!("  Open {folder}{}\n", task.href),
            None => format!("  Run: {}\n", task.command),
        };
    }
    let challenges = task.challenge_titles().into_iter();
    challenges.fold(line, |text, title| text + "  Challenge: " + title + "\n")
}

#[derive(Clone, Copy)]
enum EventStatus {
    Confirmed,
    Canceled,
}

struct CalendarFile {
    text: String,
    now_ms: i64,
}

impl CalendarFile {
    fn push_event(
        &mut self,
        date: Date,
        title: &str,
        description: &str,
        address: Option<&str>,
        status: EventStatus,
    ) {
        let now = Timestamp::from_millisecond(self.now_ms).unwrap_or(Timestamp::UNIX_EPOCH);
        let date = date.strftime("%Y%m%d").to_string();
        self.push_line("BEGIN:VEVENT");
        self.push_line(&format!("UID:kvorum-study-plan-{date}"));
        self.push_line(&format!("DTSTAMP:{}", now.strftime("%Y%m%dT%H%M%SZ")));
        // A calendar replaces an event only with one that has a higher sequence number.
        self.push_line(&format!("SEQUENCE:{}", self.now_ms / MINUTE_MS));
        self.push_line(&format!("DTSTART;VALUE=DATE:{date}"));
        self.push_line("DURATION:P1D");
        self.push_line(match status {
            EventStatus::Confirmed => "STATUS:CONFIRMED",
            EventStatus::Canceled => "STATUS:CANCELLED",
        });
        self.push_line("TRANSP:TRANSPARENT");
        self.push_line(&format!("SUMMARY:{}", escape(title)));
        self.push_line(&format!("DESCRIPTION:{}", escape(description)));
        if let Some(address) = address {
            self.push_line(&format!("URL:{address}"));
        }
        self.push_line("END:VEVENT");
    }

    /// Adds a line. A long one is folded between characters, and each continuation starts with a space.
    fn push_line(&mut self, line: &str) {
        let mut bytes = 0;
        for letter in line.chars() {
            if bytes + letter.len_utf8() > LINE_BYTES_MAX {
                self.text.push_str("\r\n ");
                bytes = 1;
            }
            self.text.push(letter);
            bytes += letter.len_utf8();
        }
        self.text.push_str("\r\n");
    }
}

fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        match letter {
            '\\' | ';' | ',' => escaped.extend(['\\', letter]),
            '\n' => escaped.push_str("\\n"),
            _ if letter.is_control() => {}
            _ => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::{CalendarFile, LINE_BYTES_MAX, escape};

    #[test]
    fn text_is_escaped_and_folded_between_characters() {
        assert_eq!(escape("a,b;c\\d\r\ne"), r"a\,b\;c\\d\ne");
        let line = format!("SUMMARY:{}", "é€😀".repeat(40));
        let mut file = CalendarFile {
            text: String::new(),
            now_ms: 0,
        };
        file.push_line(&line);
        let mut lines = file.text.split("\r\n");
        assert!(lines.all(|line| line.len() <= LINE_BYTES_MAX));
        assert_eq!(file.text.replace("\r\n ", ""), line + "\r\n");
    }
}
