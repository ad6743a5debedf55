//! Registry ids as arguments. Shells complete them, but any text is accepted here: an unknown id is reported later, so
//! that the error appears in every requested report.

use super::registries;
use causet_formats::{self as formats, Format};
use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use std::ffi::OsStr;

#[derive(Clone, Copy)]
pub(super) enum Ids {
    /// An id from one of these registries; if none is named, from any registry.
    Of(&'static [&'static str]),
    /// A format for which this is true.
    Formats(fn(&Format) -> bool),
}

impl TypedValueParser for Ids {
    type Value = String;

    fn parse_ref(
        &self,
        command: &clap::Command,
        arg: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<String, clap::Error> {
        StringValueParser::new().parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let value = |id, summary| PossibleValue::new(id).help(summary);
        Some(match *self {
            Self::Of(ids) => {
                let registries = registries::ALL.iter().filter(|registry| ids.is_empty() || ids.contains(&registry.id));
                let pages = registries.flat_map(|registry| (registry.pages)());
                Box::new(pages.map(move |page| value(page.id, page.summary)))
            }
            Self::Formats(fits) => {
                let formats = formats::ALL.iter().filter(move |format| fits(format));
                Box::new(formats.map(move |format| value(format.entry.id, format.entry.summary)))
            }
        })
    }
}
