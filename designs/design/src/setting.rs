//! Turns a table of settings into a typed struct, its parser and its description.

use core::cell::RefCell;
use std::collections::BTreeMap;

use kvorum::script::nearest;
use kvorum_base::internal::units;

use crate::drawing::WrittenSettings;
use crate::part::PARTS_SETTING;

/// The description of one setting, from which forms and documentation are generated.
#[derive(Clone, Copy, Debug)]
pub struct OptionSpec {
    pub name: &'static str,
    pub default: &'static str,
    pub range: OptionRange,
    pub help: &'static str,
    /// The runs in which the setting has an effect.
    pub runs: &'static [ModelRun],
}

/// A way to run a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModelRun {
    /// The load model, at the full traffic.
    Load,
    /// The sweep and the random runs, with a few requests through every box.
    Search,
    /// A script on one store. A setting lists this only if the search doesn't model it.
    Script,
}

/// The values that a setting accepts. A numeric range holds its minimum and maximum, as they would be typed.
#[derive(Clone, Copy, Debug)]
pub enum OptionRange {
    Integer(&'static str, &'static str),
    Number(&'static str, &'static str),
    Rate(&'static str, &'static str),
    Fraction(&'static str, &'static str),
    Bytes(&'static str, &'static str),
    Time(&'static str, &'static str),
    Choice(&'static [&'static str]),
    /// Text that is checked later, if at all.
    Text,
}

type NumberParser = fn(&str) -> Result<f64, String>;

thread_local! {
    /// The numbers of the tables' own limits and defaults, by their unit and text. Every edit reads all of them.
    static CONSTANTS: RefCell<BTreeMap<(&'static str, &'static str), f64>> = const { RefCell::new(BTreeMap::new()) };
}

fn parse_constant(
    (unit, parse): (&'static str, NumberParser),
    text: &'static str,
) -> Result<f64, String> {
    CONSTANTS.with_borrow_mut(|known| match known.get(&(unit, text)) {
        Some(&number) => Ok(number),
        None => parse(text).inspect(|&it| _ = known.insert((unit, text), it)),
    })
}

impl OptionRange {
    /// Returns the number in `text`, in bytes or seconds, or the index of the chosen word.
    pub fn parse(self, text: &str) -> Result<f64, String> {
        self.parse_with_default(text, "")
    }

    fn parse_with_default(self, text: &str, default: &'static str) -> Result<f64, String> {
        let (parser, min, max): ((_, NumberParser), _, _) = match self {
            Self::Integer(min, max) | Self::Number(min, max) => {
                (("count", units::parse_count), min, max)
            }
            Self::Rate(min, max) => (("rate", units::parse_rate), min, max),
            Self::Fraction(min, max) => (("fraction", units::parse_fraction), min, max),
            Self::Bytes(min, max) if min.ends_with("/s") => {
                (("data rate", units::parse_data_rate), min, max)
            }
            Self::Bytes(min, max) => (("size", units::parse_size), min, max),
            Self::Time(min, max) => (("time", units::parse_seconds), min, max),
            Self::Choice(words) => {
                let index = units::parse_choice(text, words).map(|index| index as f64);
                return index.ok_or_else(|| format!("use one of: {}", words.join(", ")));
            }
            Self::Text => return Ok(0.0),
        };
        let number = match text == default {
            true => parse_constant(parser, default)?,
            false => parser.1(text)?,
        };
        let limits = parse_constant(parser, min)?..=parse_constant(parser, max)?;
        match number {
            value if !limits.contains(&value) => Err(format!("use a value from {min} to {max}")),
            value if matches!(self, Self::Integer(..)) && value.fract() != 0.0 => {
                Err("use a whole number".to_owned())
            }
            value => Ok(value),
        }
    }
}

impl OptionSpec {
    /// Returns the written or default value, as a number and as text. A number that is left open is infinite.
    pub(crate) fn value<'a>(&self, written: &'a WrittenSettings) -> Result<(f64, &'a str), String> {
        let text = written.get(self.name).map_or(self.default, |it| it.trim());
        let is_open = matches!(self.default, "off" | "all" | "auto")
            && text.eq_ignore_ascii_case(self.default);
        if is_open && !matches!(self.range, OptionRange::Choice(_) | OptionRange::Text) {
            // Most numbers are left open, and parsing the word would only build an error message.
            return Ok((f64::INFINITY, text));
        }
        match (
            self.range,
            self.range.parse_with_default(text, self.default),
        ) {
            (OptionRange::Choice(words), Ok(index)) => Ok((index, words[index as usize])),
            (_, Ok(number)) => Ok((number, text)),
            _ if is_open => Ok((f64::INFINITY, text)),
            (_, Err(advice)) => Err(format!(
                "{} = \"{text}\" is not allowed; {advice}",
                self.name
            )),
        }
    }
}

/// Suggests the nearest of `known`, or lists them all.
pub(crate) fn suggest(word: &str, known: &[&str]) -> String {
    match nearest(&word.to_lowercase(), known.iter().copied()) {
        Some(similar) => format!("did you mean '{similar}'?"),
        None => format!("use one of: {}", known.join(", ")),
    }
}

/// Rejects the first name that none of `tables` has.
pub(crate) fn check_names(
    written: &WrittenSettings,
    tables: &[&[OptionSpec]],
) -> Result<(), String> {
    let mut known: Vec<&str> = tables.iter().copied().flatten().map(|it| it.name).collect();
    // A store's list of parts isn't in its table, because no run sees it.
    known.extend(known.contains(&"architecture").then_some(PARTS_SETTING));
    match written.keys().find(|name| !known.contains(&name.as_str())) {
        Some(name) => Err(format!(
            "there is no setting '{name}'; {}",
            suggest(name, &known)
        )),
        None => Ok(()),
    }
}

pub(crate) trait FromOption {
    fn from_option(value: (f64, &str)) -> Self;
}

impl FromOption for f64 {
    fn from_option((number, _): (f64, &str)) -> Self {
        number
    }
}

impl FromOption for usize {
    fn from_option((number, _): (f64, &str)) -> Self {
        number as Self
    }
}

impl FromOption for bool {
    fn from_option((number, _): (f64, &str)) -> Self {
        number == 1.0
    }
}

impl FromOption for String {
    fn from_option((_, text): (f64, &str)) -> Self {
        text.to_owned()
    }
}

impl<T: FromOption> FromOption for Option<T> {
    fn from_option(value: (f64, &str)) -> Self {
        value.0.is_finite().then(|| T::from_option(value))
    }
}

macro_rules! choices {
    ($($name:ident { $($variant:ident = $word:literal),* })*) => {$(
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($variant),*
        }

        impl $name {
            pub const WORDS: &[&str] = &[$($word),*];
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            #[must_use]
            pub fn word(self) -> &'static str {
                Self::WORDS[self as usize]
            }
        }

        impl FromOption for $name {
            fn from_option((index, _): (f64, &str)) -> Self {
                Self::ALL[index as usize]
            }
        }
    )*};
}

macro_rules! options {
    ($($(#[$doc:meta])* $struct:ident {
        $($field:ident: $type:ty = $name:literal, $default:literal, $range:expr, [$($run:ident),*], $help:literal;)*
    })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq)]
        pub struct $struct {
            $(#[doc = $help] pub $field: $type),*
        }

        impl $struct {
            pub const SPECS: &[OptionSpec] =
                &[$(OptionSpec { name: $name, default: $default, range: $range, help: $help, runs: &[$(ModelRun::$run),*] }),*];

            /// Parses this table's settings, and skips any others.
            pub fn parse(written: &WrittenSettings) -> Result<Self, String> {
                let [$($field),*] = Self::SPECS else { unreachable!("each field has one row") };
                Ok(Self { $($field: FromOption::from_option($field.value(written)?)),* })
            }
        }
    )*};
}

pub(crate) use {choices, options};
