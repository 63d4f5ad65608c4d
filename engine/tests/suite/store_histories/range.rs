//! A reference model of a range cursor that can move forward and backward.

/// The position of a range cursor. The variants follow the state table in the documentation of the store's `Range`.
#[derive(Clone, Debug)]
pub enum Place {
    Unplaced,
    Gap(Vec<u8>),
    At(usize),
    BeforeFirst,
    AfterLast,
}

/// A reference range cursor over a fixed, sorted list of key-value pairs.
pub struct ModelRange {
    pub pairs: Vec<(Vec<u8>, Vec<u8>)>,
    pub place: Place,
}

impl ModelRange {
    fn at(&mut self, index: Option<usize>, otherwise: Place) -> Option<&(Vec<u8>, Vec<u8>)> {
        let index = index.filter(|index| *index < self.pairs.len());
        self.place = index.map_or(otherwise, Place::At);
        self.pairs.get(index?)
    }

    pub fn next(&mut self) -> Option<&(Vec<u8>, Vec<u8>)> {
        let index = match &self.place {
            Place::Unplaced | Place::BeforeFirst => Some(0),
            Place::Gap(key) => Some(self.pairs.partition_point(|(before, _)| before < key)),
            Place::At(index) => Some(index + 1),
            Place::AfterLast => None,
        };
        self.at(index, Place::AfterLast)
    }

    pub fn prev(&mut self) -> Option<&(Vec<u8>, Vec<u8>)> {
        let end = match &self.place {
            Place::Unplaced | Place::AfterLast => self.pairs.len(),
            Place::Gap(key) => self.pairs.partition_point(|(before, _)| before < key),
            Place::At(index) => *index,
            Place::BeforeFirst => 0,
        };
        self.at(end.checked_sub(1), Place::BeforeFirst)
    }
}
