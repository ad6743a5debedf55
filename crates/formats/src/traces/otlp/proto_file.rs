//! Files of OTLP protobuf: finds out how their messages are packaged.

use super::frames::{self, Encoding};
use super::proto::{Packaging, read_units};
use super::segment;
use crate::stream::blocks::BLOCK;
use crate::{Format, Layout, Reading, Source, Writes};
use std::io;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Binary,
    concatenates: true,
    writes: Writes::Spans(super::proto_write::write),
    ..Format::traces("otlp-proto", include_str!("../../docs/otlp-proto.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    Packaging::of(head).is_some() || frames::recognise(head) == Some(Encoding::Proto) || segment::has_record(head)
}

pub(super) fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let head = source.peek(crate::HEAD)?;
    if segment::begins(&head) {
        return segment::read(source, into);
    }
    let packaging = match Packaging::of(&head) {
        Some(packaging) => packaging,
        None if frames::recognise(&head).is_some() => Packaging::BigEndian,
        // The beginning is damaged, and the first message may be long.
        None => match source.peek(AFTER_DAMAGE)? {
            more if segment::has_record(&more) => return segment::read(source, into),
            // A 4-byte length usually begins with a zero byte.
            _ if head.first() == Some(&0) => Packaging::BigEndian,
            more if Packaging::Message.fits(&head).0 == 0 && frames::has_protobuf(&more) => Packaging::BigEndian,
            _ => Packaging::Message,
        },
    };
    if packaging == Packaging::BigEndian || frames::recognise(&head).is_some() {
        return frames::read(source, into);
    }
    read_units(source, packaging, BLOCK, into)
}

/// Bytes in which the packaging is looked for if the beginning is damaged: more than the largest usual request.
const AFTER_DAMAGE: usize = 65 << 20;
