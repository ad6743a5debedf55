//! Converts spans that do not fit into memory, piece by piece and in the order of the inputs.

use super::cluster::scan_until_failure;
use super::pushdown::{Catalog, Scale};
use super::{Context, Data, Inputs, OutputFile};
use crate::formats::{Format, Writes};
use crate::store::SpanStore;
use crate::units::show_count;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

/// The formats in which one file after another is one file.
const STREAMS: [&str; 2] = ["otlp-json", "otlp-proto"];

/// Where the pieces go.
enum Sink<'a> {
    Output,
    File(OutputFile),
    /// A file for each piece, of which so many are written.
    Folder(&'a Path, usize),
}

impl<'a> Sink<'a> {
    fn open(format: &Format, path: Option<&'a Path>, context: &Context) -> io::Result<Self> {
        let id = format.entry.id;
        match (path, STREAMS.contains(&id)) {
            (None, true) => Ok(Self::Output),
            (Some(path), true) => OutputFile::create(path).map(Self::File),
            (Some(path), false) if !path.exists() => {
                context.note(&format!(
                    "one file of {id} would not fit into memory; {} becomes a folder of files",
                    path.display()
                ));
                std::fs::create_dir(path).map(|()| Self::Folder(path, 0))
            }
            _ => Err(io::Error::other(format!(
                "one file of {id} would not fit into memory; give a new path, which becomes a folder, or raise --max-memory"
            ))),
        }
    }

    fn write(&mut self, format: &Format, piece: &SpanStore) -> io::Result<()> {
        let write = |to: &mut (dyn Write + Send)| {
            let mut to = BufWriter::with_capacity(1 << 20, to);
            format.write_spans(piece, &mut to).and_then(|()| to.flush())
        };
        match self {
            // A reader such as `head` may have seen enough.
            Self::Output => write(&mut io::stdout()).or_else(|error| match error.kind() {
                io::ErrorKind::BrokenPipe => Ok(()),
                _ => Err(error),
            }),
            Self::File(file) => write(file),
            Self::Folder(folder, files) => {
                let ending = format.entry.id.rsplit('-').next().unwrap_or_default();
                let mut file = OutputFile::create(&folder.join(format!("part-{files:05}.{ending}")))?;
                *files += 1;
                write(&mut file).and_then(|()| file.finish())
            }
        }
    }

    fn finish(&mut self) -> io::Result<()> {
        if let Self::File(file) = std::mem::replace(self, Self::Output) { file.finish() } else { Ok(()) }
    }

    /// A part of the spans must not pass for all.
    fn discard(self) {
        if let Self::Folder(folder, _) = self {
            let _ = std::fs::remove_dir_all(folder);
        }
    }
}

/// Writes the spans of the inputs in each format, to its path or to standard output. `None` if they fit into memory, or if a format
/// needs all at once. Returns the account of the inputs, and the number of log records, which are not written. If a limit is reached,
/// no file is left.
#[doc(hidden)]
pub fn convert_in_pieces(
    inputs: &Inputs,
    targets: &[(&'static Format, Option<PathBuf>)],
    scale: Scale,
    context: &Context,
) -> Option<Result<(Data, u64), String>> {
    targets.iter().all(|(format, _)| matches!(format.writes, Writes::Spans(_))).then_some(())?;
    let catalog = Catalog::of(inputs, &[], context)?;
    let spans = show_count(catalog.excess((inputs, scale, context))?);
    context.note(&format!("about {spans} spans do not fit into memory; they are converted piece by piece"));
    let failure = |path: &Option<PathBuf>, error: io::Error| {
        format!("{}: {error}", path.as_ref().map_or("standard output".into(), |path| path.to_string_lossy()))
    };
    let mut sinks = Vec::new();
    let mut convert = || {
        for (format, path) in targets {
            sinks.push(Sink::open(format, path.as_deref(), context).map_err(|error| failure(path, error))?);
        }
        let piece_spans = scale.partition_spans.min(4 * scale.piece_spans as u64) as usize;
        let (mut data, mut rest) = scan_until_failure(&catalog.places, inputs, context, piece_spans, |piece| {
            let piece = piece.distinct().0;
            let mut each = sinks.iter_mut().zip(targets);
            each.try_for_each(|(sink, (format, path))| sink.write(format, &piece).map_err(|error| failure(path, error)))
        })?;
        data.errors.splice(0..0, catalog.errors.iter().cloned());
        for (sink, (format, path)) in sinks.iter_mut().zip(targets).filter(|_| context.stopped().is_none()) {
            sink.finish().map_err(|error| failure(path, error))?;
            super::convert::note_losses(&data, format, context);
        }
        Ok((data, rest.logs.kept().len() as u64))
    };
    let converted = convert();
    sinks.into_iter().for_each(Sink::discard);
    Some(converted)
}
