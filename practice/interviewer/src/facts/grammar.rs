//! Tells questions from statements, and finds the part of a sentence that asks.

use super::words::stem;

/// Words that can come before a question without changing it.
const LEAD_INS: &str = ", so ok okay and also um uh hmm hi hello hey well then now next first second finally lastly \
    sorry please pls plz thanks great cool alright right but or just roughly approximately about around sir actually oh btw";
const QUESTION_WORDS: &str = "what wat how which who where when why";
const AUXILIARIES: &str =
    "is are am was were do does did can could should shall will would may might must has have";
const SUBJECTS: &str = "i we you it they there this that these those the a an our my your";
/// Phrases that make a sentence a request for information, wherever they occur.
const REQUESTS: &[&str] = &[
    "tell me",
    "give me",
    "remind me",
    "let me know",
    "like to know",
    "want to know",
    "need to know",
    "love to know",
    "wanted to know",
    "like to understand",
    "want to understand",
    "need to understand",
    "help me understand",
    "like to ask",
    "want to ask",
    "wanted to ask",
    "like to clarify",
    "want to clarify",
    "i wonder",
    "wondering",
    "curious",
    "walk me through",
    "talk to me",
    "please",
    "pls",
    "plz",
    "kindly",
    "not sure if",
    "not sure whether",
    "not sure how",
    "not sure what",
    "say that again",
    "say again",
    "come again",
    "not catch",
    "pardon",
    "i missed the question",
    "helpful to know",
    "help to know",
    "good to know how",
    "get a sense",
    "i have a doubt",
    "just to confirm",
    "just to check",
    "just checking",
    "correct me if",
    "no idea how",
    "trying to understand",
    "trying to figure out",
    "interested in",
];
/// Words that start a request, such as "any latency targets" or "describe the traffic".
const REQUEST_OPENERS: &str = "any anything describe explain clarify repeat confirm";
/// Words that can start a question, but that also start a statement or an instruction in a design.
const STATEMENT_OPENERS: &str = "any anything do have confirm repeat";
/// Words that show a fragment to be a statement.
const STATEMENT_WORDS: &str = "i we you it that this is are was will would must should can matters matter comes means \
    let has have needs use uses wins then because so";
/// Words that start a clause which sets the scene for a question, such as "if a zone fails".
const CONDITIONS: &str = "if when once after during in for at under across say suppose even";
/// Phrases after which the speaker gives a reason or an example instead of asking.
const ASIDES: &[&str] = &[
    "because",
    "since",
    "so that",
    "so i",
    "so we",
    "as that",
    "as this",
    "as it",
    "that will",
    "that would",
    "such as",
    "for example",
    "for instance",
    "e g",
    "eg",
    ", like",
    ", say",
    ", i",
    ", that",
    "before i",
    "before we",
];
/// The longest fragment, such as "read write ratio", that counts as a question without any sign of being one.
const FRAGMENT_WORDS_MAX: usize = 6;

fn list_contains(list: &str, word: &str) -> bool {
    list.split(' ').any(|one| one == word)
}

/// Returns the position of the first occurrence of `phrase`.
fn find_phrase(words: &[String], phrase: &str) -> Option<usize> {
    let phrase: Vec<&str> = phrase.split(' ').collect();
    words.windows(phrase.len()).position(|some| some == phrase)
}

/// Splits a message into sentences, each with its final punctuation.
pub(super) fn split_sentences(text: &str) -> Vec<&str> {
    let mut sentences = Vec::new();
    let mut start = 0;
    for (at, letter) in text.char_indices() {
        let end = at + letter.len_utf8();
        let at_space = text[end..].chars().next().is_none_or(char::is_whitespace);
        let mut abbreviations = ["e.g", "i.e", "vs", "approx", "avg"].into_iter();
        let ends = match letter {
            '?' | '？' | '!' | ';' | '\n' => true,
            ':' => at_space,
            '.' => at_space && !abbreviations.any(|short| text[..at].ends_with(short)),
            _ => false,
        };
        if ends {
            sentences.push(text[start..end].trim());
            start = end;
        }
    }
    sentences.push(text[start..].trim());
    sentences.retain(|sentence| sentence.chars().any(char::is_alphanumeric));
    sentences
}

/// Returns whether `words` start like a question. Within a sentence, the test is stricter, because a clause such as
/// "which is fine" or "can fail" doesn't ask anything.
fn starts_like_question(words: &[String], within_sentence: bool) -> bool {
    let words = words.iter().map(String::as_str);
    let mut words = words.skip_while(|word| list_contains(LEAD_INS, word) || *word == "#");
    let [first, second, third] = [(); 3].map(|()| words.next().unwrap_or_default());
    match first {
        "why" if second == "not" => true,
        "when" | "where" | "why" => list_contains(AUXILIARIES, second),
        "which" | "who" if within_sentence => matches!(second, "one" | "of" | "do" | "are"),
        "which" => second != "means",
        // "What I'd do is..." and "What matters is..." are statements.
        _ if list_contains(QUESTION_WORDS, first) => {
            !list_contains("i we matters", second) || list_contains("need should", third)
        }
        "do" | "have" if !within_sentence => !list_contains("not a it", second),
        _ if list_contains(AUXILIARIES, first) => {
            list_contains(SUBJECTS, second)
                || !(within_sentence || list_contains("be do use not", second))
        }
        _ => {
            !within_sentence
                && list_contains(REQUEST_OPENERS, first)
                && !list_contains("node replica", second)
        }
    }
}

/// Returns the words before an "or" that starts another question.
pub(super) fn first_of_two_questions(words: &[String]) -> Option<&[String]> {
    let is_seam = |&at: &usize| words[at] == "or" && starts_like_question(&words[at + 1..], true);
    Some(&words[..(1..words.len()).find(is_seam)?])
}

/// Returns the positions at which a question starts within a sentence.
fn question_start_positions(words: &[String]) -> impl Iterator<Item = usize> {
    (0..words.len()).filter(move |&at| match at.checked_sub(1) {
        None => starts_like_question(words, false),
        Some(_) if starts_question_after_condition(words, at) => true,
        Some(before) => {
            list_contains(", and also", &words[before])
                && !list_contains(LEAD_INS, &words[at])
                && (starts_like_question(&words[at..], true)
                    || words[before] == ","
                        && list_contains(AUXILIARIES, &words[at])
                        && starts_with_condition(words))
        }
    })
}

/// Returns whether a question starts at `at`, right after a condition that has no comma, as in "if a zone fails can we
/// reject writes". Only the word order distinguishes that from a statement, such as "if a zone fails we can reject writes".
fn starts_question_after_condition(words: &[String], at: usize) -> bool {
    /// The length of the shortest condition, such as "if it fails".
    const CONDITION_WORDS_MIN: usize = 3;
    const PRONOUNS: &str = "i we you they";
    const MODALS: &str = "can could should shall will would may might must";
    let start = words
        .iter()
        .take_while(|word| list_contains(LEAD_INS, word))
        .count();
    let (Some(condition), [first, second, rest @ ..]) = (words.get(start..at), &words[at..]) else {
        return false;
    };
    if condition.len() < CONDITION_WORDS_MIN || !starts_with_condition(condition) {
        return false;
    }
    // In "if it fails what should we do", the question started a word earlier.
    if list_contains("what how who which where", &words[at - 1])
        || ["how many", "how much"]
            .iter()
            .any(|it| find_phrase(condition, it).is_some())
    {
        return false;
    }
    // A comma or a second subject means that the main clause has already begun.
    let has_later = |list: &str| condition[2..].iter().any(|word| list_contains(list, word));
    if has_later(", then") || has_later(PRONOUNS) {
        return false;
    }
    let has_noun_phrase = has_later("the a an it our my");
    match first.as_str() {
        "what" | "how" | "who" | "which" | "where"
            if list_contains("know knows decides on about", &words[at - 1]) =>
        {
            false
        }
        "what" => list_contains("happens should do does can is", second),
        "how" => list_contains(
            "long many much fast soon quickly stale often should do does",
            second,
        ),
        "who" | "which" | "where" => list_contains("should do does wins one", second),
        _ if list_contains(MODALS, first) => list_contains(SUBJECTS, second),
        "do" | "are" if list_contains(PRONOUNS, second) => true,
        "is" | "does" if list_contains("it there", second) => !rest.is_empty(),
        "is" if list_contains("that this", second) => rest
            .first()
            .is_some_and(|word| list_contains("ok okay fine acceptable allowed", word)),
        // These can also be the condition's own verb, as in "if the leader is the bottleneck".
        "is" | "are" => {
            list_contains(SUBJECTS, second)
                && !has_noun_phrase
                && second != "that"
                && has_later(AUXILIARIES)
        }
        "do" | "does" => {
            list_contains("the our my", second)
                && !has_noun_phrase
                && condition.len() > CONDITION_WORDS_MIN
        }
        _ => false,
    }
}

/// Returns whether the words start with a condition, such as "if" or "during".
pub(super) fn starts_with_condition(words: &[String]) -> bool {
    words
        .first()
        .is_some_and(|word| CONDITIONS.split(' ').any(|one| stem(one) == stem(word)))
}

/// Returns whether a sentence without a question mark is phrased as a question or a request.
pub(super) fn is_question(words: &[String]) -> bool {
    let has = |phrase: &str| find_phrase(words, phrase).is_some();
    // "We have how many users" asks, but "that decides how many nodes we need" doesn't.
    let asks_amount = words.windows(3).any(|three| {
        list_contains(
            "have has is are be need handle support store expect",
            &three[0],
        ) && three[1] == "how"
            && list_contains("many much big long", &three[2])
    });
    let is_plan = ["i will", "i would", "let me", "i"]
        .iter()
        .any(|start| find_phrase(words, start) == Some(0));
    !is_plan && question_start_positions(words).next().is_some()
        || REQUESTS.iter().any(|phrase| has(phrase))
        || asks_amount && !has("that is how")
        || without_tag(words).is_some()
}

/// Returns the words before a closing tag, such as ", right" or "or not".
fn without_tag(words: &[String]) -> Option<&[String]> {
    let (rest, [before, tag]) = words.split_last_chunk()?;
    let is_tag = match before.as_str() {
        "or" => tag == "not" && find_phrase(words, "whether").is_none(),
        "," => rest.len() >= 2 && list_contains("right correct yes yeah ok okay", tag),
        _ => false,
    };
    is_tag.then_some(rest)
}

/// Returns whether a sentence is a reply that only resembles a question, because it ends in a tag or leaves out its
/// subject. Examples are "With clock skew, yes" and "Should be rare."
pub(super) fn is_elliptical_reply(words: &[String], has_period: bool) -> bool {
    let is_reply_tag = words.last().is_some_and(|it| list_contains("yes yeah", it));
    let is_tagged = without_tag(words).is_some_and(|it| !is_question(it));
    let lacks_subject = matches!(words, [first, second, ..]
        if list_contains("should would will may might must could", first) && !list_contains(SUBJECTS, second));
    is_tagged && (has_period || is_reply_tag) || has_period && lacks_subject
}

/// Returns whether dictated words, which have no punctuation, ask something without starting like a question. They may put
/// a verb before its subject, as in "and at night do we still need that", or end in a tag, as in "so it's small right".
pub(super) fn is_dictated_question(words: &[String]) -> bool {
    let is_inverted = words.array_windows().any(|[before, verb, subject, next]| {
        // In "if we can we should", the verb belongs to the word before it.
        !list_contains("i we you they it", before)
            && (list_contains("do are am can could should would", verb)
                && list_contains("i we you they", subject)
                || verb == "does"
                    && list_contains("it that this", subject)
                    && list_contains("need have mean matter", next))
    });
    let asks_after_failure = starts_with_condition(words)
        && words.array_windows().any(|[before, verb, subject]| {
            list_contains("down fails dies crashes times twice again", before)
                && list_contains("is are do does", verb)
                && list_contains("the that it our", subject)
        });
    let asks_who = words.array_windows().any(|[before, who, verb]| {
        !list_contains("decide decides know knows on about of", before)
            && who == "who"
            && list_contains("wins goes should does", verb)
    });
    let asks_opinion = find_phrase(words, "what matters") == Some(0)
        && !words.iter().any(|word| list_contains("is are", word));
    // In "let me get this right", the last word isn't a tag.
    is_inverted
        || asks_after_failure
        || asks_who
        || asks_opinion
        || matches!(words, [_, _, .., before, tag] if tag == "right"
            && !list_contains("this that it is are be all the you not sounds seems looks", before)
            && !words.iter().any(|word| list_contains("get got getting", word)))
}

/// Returns whether a sentence is a statement that starts like a question, such as "Any two quorums overlap." Only a
/// final period or a greater length distinguishes it from a terse question such as "any latency targets".
pub(super) fn is_statement_with_question_opener(words: &[String], has_period: bool) -> bool {
    let mut rest = words
        .iter()
        .skip_while(|word| list_contains(LEAD_INS, word));
    rest.next()
        .is_some_and(|first| list_contains(STATEMENT_OPENERS, first))
        && rest
            .next()
            .is_some_and(|second| !list_contains("i we you", second))
        && (has_period || words.len() > FRAGMENT_WORDS_MAX)
        && !words
            .iter()
            .any(|word| list_contains("please question", word))
}

/// Returns whether a remark turns to another question, and not to the next phase.
pub(super) fn turns_to_another_question(words: &[String]) -> bool {
    let has = |phrase: &str| find_phrase(words, phrase).is_some();
    (has("next question") || has("come back to")) && !has("move on") && !has("please")
}

/// Returns whether the words are a short fragment without a verb, such as "read write ratio".
pub(super) fn is_verbless_fragment(words: &[String]) -> bool {
    let is_stating = |word: &String| word == "#" || list_contains(STATEMENT_WORDS, word);
    let mut clauses = words.split(|word| word == ",");
    clauses.all(|clause| clause.len() <= FRAGMENT_WORDS_MAX) && !words.iter().any(is_stating)
}

/// Returns whether the words offer a choice without a verb, as in "text only or images too".
pub(super) fn is_verbless_choice(words: &[String]) -> bool {
    words.len() <= 2 * FRAGMENT_WORDS_MAX
        && words.iter().any(|word| list_contains("or vs versus", word))
        && !words
            .iter()
            .any(|word| list_contains(STATEMENT_WORDS, word))
}

/// Returns whether a question depends on what came before it, as in "should it wait?" or "like a day?".
pub(super) fn refers_to_earlier_text(words: &[String]) -> bool {
    words
        .iter()
        .any(|word| list_contains("it that they them those then", word))
        || words
            .first()
            .is_some_and(|word| list_contains("like or", word))
}

/// Returns whether a question only suggests answers to the one before it, as in "like a day?" or "are we talking hours?".
pub(super) fn suggests_answer(words: &[String]) -> bool {
    let starts_with = |list| words.first().is_some_and(|it| list_contains(list, it));
    starts_with("like or")
        || find_phrase(words, "we talking").is_some()
        || !is_question(words) && !starts_with("and also any")
}

/// Returns whether the words state an assumption.
pub(super) fn is_assumption(words: &[String]) -> bool {
    let verbs = "assume assuming assumed assumption guess guessing presume presuming suppose";
    let phrases = "i take it, i imagine, i figure, i gather, i reckon, i bet, i picturing, i imagining, \
        presumably, let say, lets say, let call it, i treat, i treating, to treat, unless you, \
        going to say, i budget, i plan on, i reading that";
    words.iter().any(|word| list_contains(verbs, word))
        || phrases
            .split(", ")
            .any(|it| find_phrase(words, it).is_some())
}

/// One question within a sentence.
#[derive(Debug)]
pub(super) struct AskingClause<'w> {
    /// The words that ask, with any condition that comes before them.
    pub(super) asking: &'w [String],
    /// The same words, with the preamble, reasons and examples around them.
    pub(super) whole: &'w [String],
}

/// Splits a sentence such as "how many users are there, and where are they?" into its questions.
pub(super) fn split_clauses(words: &[String]) -> Vec<AskingClause<'_>> {
    let mut starts: Vec<usize> = question_start_positions(words).collect();
    starts.dedup_by(|later, earlier| {
        words[*earlier..*later]
            .iter()
            .all(|word| list_contains(LEAD_INS, word))
    });
    match starts.first_mut() {
        None => starts.push(0),
        Some(first) => {
            let mut scenes =
                (0..*first).filter(|&at| at == 0 || list_contains(LEAD_INS, &words[at - 1]));
            *first = scenes
                .find(|&at| starts_with_condition(&words[at..]))
                .unwrap_or(*first);
        }
    }
    let ends = starts.iter().skip(1).copied().chain([words.len()]);
    let clause = |(index, (&start, end)): (usize, (&usize, usize))| {
        let asking = &words[start..end];
        // An aside only counts after the first few words, because a sentence can also open with one.
        let skipped = question_start_positions(asking)
            .next()
            .map_or(asking.len(), |at| asking.len().min(at + 2));
        let asides = ASIDES
            .iter()
            .filter_map(|aside| find_phrase(&asking[skipped..], aside));
        AskingClause {
            asking: &asking[..asides.min().map_or(asking.len(), |at| skipped + at)],
            whole: &words[if index == 0 { 0 } else { start }..end],
        }
    };
    starts.iter().zip(ends).enumerate().map(clause).collect()
}
