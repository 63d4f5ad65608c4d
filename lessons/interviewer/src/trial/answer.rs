//! Parses the responses that simulated clients receive.

/// The printed output of a read.
#[derive(Clone, Debug)]
pub(super) struct ReadAnswer(pub(super) String);

impl ReadAnswer {
    pub(super) fn is_refused(&self) -> bool {
        self.0.starts_with("error ")
    }

    /// Returns the individual values in the output. The list is empty for an error or a missing key.
    pub(super) fn values(&self) -> Vec<&str> {
        if self.is_refused() || self.0 == "(nothing)" {
            return Vec::new();
        }
        let words = self.0.split([',', ' ', '|']);
        // Strip the key from a scan's `key=value`, and the suffix from a map's `item:1`.
        let value = |word: &str| word.rfind('=').map_or(0, |at| at + 1);
        let words = words.map(|word| word[value(word)..].trim_matches('"'));
        let words = words.map(|word| word.split(':').next().unwrap_or_default());
        words.filter(|word| !word.is_empty()).collect()
    }

    /// Returns the distinct items across all siblings.
    pub(super) fn distinct_items(&self) -> Vec<&str> {
        let mut items: Vec<&str> = Vec::new();
        for word in self.values() {
            if !items.contains(&word) {
                items.push(word);
            }
        }
        items
    }

    pub(super) fn contains(&self, item: &str) -> bool {
        self.distinct_items().contains(&item)
    }

    /// Returns a counter's value. The counter may be a number, which may have siblings, or a set of client names.
    pub(super) fn counter_total(&self) -> u64 {
        let words = self.values();
        let numbers: Option<Vec<u64>> = words.iter().map(|word| word.parse().ok()).collect();
        match numbers {
            // The clients write only one key of a split counter, so several numbers are always siblings.
            Some(numbers) => numbers.into_iter().max().unwrap_or(0),
            None => words.len() as u64,
        }
    }
}

/// Returns whether a response indicates success, such as `ok`, a counter value or a fencing token.
pub(super) fn is_success(told: &str) -> bool {
    !told.starts_with("error ")
}

/// Returns whether the store was available for the request. A conflict counts as a valid response.
pub(super) fn store_was_available(told: &str) -> bool {
    is_success(told) || told == "error conflict"
}
