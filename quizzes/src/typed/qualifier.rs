//! Words that change the meaning of the value next to them. The parsers skip nouns such as "nodes" in "6 nodes", but
//! must never skip one of these.

/// Negations, alternatives, comparisons, multipliers and number words. `t` is what remains of a contraction such as "isn't".
const QUALIFIERS: &str = "not t isnt doesnt wont cannot never nor neither without except instead wrong false incorrect \
                          but or unless than over under above below least most more less fewer < > \
                          hundred thousand million billion dozen half twice double squared minus plus negative \
                          one two three four five six seven eight nine ten eleven twelve twenty \
                          third thirds quarter quarters fourth fifth fifths sixth sixths seventh sevenths eighth eighths \
                          ninth ninths tenth tenths eleventh twelfth";

/// Returns whether the lowercase `word` negates, compares or multiplies a value.
pub(crate) fn is_qualifier(word: &str) -> bool {
    QUALIFIERS.split(' ').any(|qualifier| qualifier == word)
}
