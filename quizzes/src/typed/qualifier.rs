//! Words that change the meaning of the value next to them. The parsers skip nouns such as "nodes" in "6 nodes", but
//! must never skip one of these.

/// Negations, alternatives, comparisons and multipliers. `t` is what remains of a contraction such as "isn't".
const QUALIFIERS: &str = "not t isnt doesnt wont cannot never nor neither without except instead wrong false incorrect \
                          but or unless than over under above below least most more less fewer < > \
                          hundred thousand million billion dozen half twice double squared minus plus negative";

/// Returns whether the lowercase `word` negates, compares or multiplies a value.
pub(crate) fn is_qualifier(word: &str) -> bool {
    QUALIFIERS.split(' ').any(|qualifier| qualifier == word)
}
