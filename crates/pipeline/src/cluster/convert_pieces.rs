//! Converts spans that do not fit into memory, piece by piece: in the order of the inputs, or with a filter by partitions.

use super::Partitions;
use crate::inputs::pushdown::{Catalog, Scale};
use crate::inputs::read::scan_until_failure;
use crate::output::output_file::OutputFolder;
use crate::output::readers::Readers;
use crate::{Context, ConvertedFile, Data, Filter, Inputs};
use causet_formats::input::InputPlace;
use causet_formats::{Format, Writes};
use causet_report::units::show_count;
use causet_traces::store::SpanStore;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

/// Where the pieces go.
enum Sink {
    Output,
    File(Box<ConvertedFile>),
    /// A file for each piece, of which so many are written.
    Folder(OutputFolder, usize),
}

impl Sink {
    fn open(format: &Format, path: Option<&Path>, inputs: &[InputPlace], context: &Context) -> io::Result<Self> {
        let id = format.entry.id;
        match (path, format.concatenates) {
            (None, true) => Ok(Self::Output),
            (Some(path), true) => ConvertedFile::create(path, inputs).map(|file| Self::File(Box::new(file))),
            (Some(path), false) if !path.exists() => {
                context.note(&format!(
                    "one file of {id} would not fit into memory; {} becomes a directory of files",
                    path.display()
                ));
                OutputFolder::create(path, Readers::of_copy(inputs, path)).map(|folder| Self::Folder(folder, 0))
            }
            _ => Err(io::Error::other(format!(
                "one file of {id} would not fit into memory; give a new path, which becomes a directory, or raise --max-memory"
            ))),
        }
    }

    fn write(&mut self, format: &Format, piece: &SpanStore, output: &mut (dyn Write + Send)) -> io::Result<()> {
        let write = |to: &mut (dyn Write + Send)| {
            let mut to = BufWriter::with_capacity(1 << 20, to);
            format.write_spans(piece, &mut to).and_then(|()| to.flush())
        };
        match self {
            // A reader such as `head` may have seen enough.
            Self::Output => write(output).or_else(|error| match error.kind() {
                io::ErrorKind::BrokenPipe => Ok(()),
                _ => Err(error),
            }),
            Self::File(file) => write(file),
            Self::Folder(folder, files) => {
                let ending = format.entry.id.rsplit('-').next().unwrap_or_default();
                let mut file = folder.create_file(&format!("part-{files:05}.{ending}"))?;
                *files += 1;
                write(&mut file)
            }
        }
    }

    /// Whether dropping it takes back what was written.
    fn is_hidden(&self) -> bool {
        match self {
            Self::Output => false,
            Self::File(file) => file.is_hidden(),
            Self::Folder(..) => true,
        }
    }

    fn finish(self) -> io::Result<()> {
        match self {
            Self::Output => Ok(()),
            Self::File(file) => file.finish(),
            Self::Folder(folder, _) => folder.finish(),
        }
    }
}

/// What a conversion in pieces has done.
pub struct Converted {
    /// The account of the inputs.
    pub data: Data,
    pub written_spans: usize,
    pub lost_logs: usize,
}

/// Writes the selected traces in each format, to its path or to `output`. `None` if the inputs fit into memory, or if a format
/// needs all at once. If a limit is reached, or there is no span, no file is left.
pub fn convert_in_pieces(
    (inputs, filter): (&Inputs, &Filter),
    targets: &[(&'static Format, Option<PathBuf>)],
    output: &mut (dyn Write + Send),
    (scale, folder): (Scale, &Path),
    context: &Context,
) -> Option<Result<Converted, String>> {
    (filter.trace.is_none() && targets.iter().all(|(format, _)| matches!(format.writes, Writes::Spans(_))))
        .then_some(())?;
    let mut catalog = Catalog::of(inputs, &[], context)?;
    let spans = show_count(catalog.excess((inputs, scale, context))?);
    context.stopped().is_none().then_some(())?;
    context.note(&format!("about {spans} spans do not fit into memory; they are converted piece by piece"));
    let failure = |path: &Option<PathBuf>, error: io::Error| {
        format!("{}: {error}", path.as_ref().map_or("standard output".into(), |path| path.to_string_lossy()))
    };
    let mut convert = || {
        let mut sinks = Vec::new();
        for (format, path) in targets {
            sinks.push(
                Sink::open(format, path.as_deref(), &catalog.places, context).map_err(|error| failure(path, error))?,
            );
        }
        if !sinks.iter().all(Sink::is_hidden) {
            context.forbid_repetition();
        }
        let mut written_spans = 0;
        let (data, lost_logs) = each_piece((&mut catalog, filter), (inputs, scale, context), folder, |piece| {
            written_spans += piece.len();
            let mut each = sinks.iter_mut().zip(targets).filter(|_| !piece.is_empty());
            each.try_for_each(|(sink, (format, path))| {
                sink.write(format, piece, output).map_err(|error| failure(path, error))
            })
        })?;
        let is_complete = written_spans > 0 && context.stopped().is_none();
        for (sink, (format, path)) in sinks.into_iter().zip(targets).filter(|_| is_complete) {
            context.forbid_repetition();
            sink.finish().map_err(|error| failure(path, error))?;
            crate::traces::convert::note_losses(&data, format, context);
        }
        Ok(Converted { data, written_spans, lost_logs })
    };
    Some(convert())
}

/// Returns the account of the inputs, and the number of log records that the pieces lack.
fn each_piece(
    (catalog, filter): (&mut Catalog, &Filter),
    how: (&Inputs, Scale, &Context),
    folder: &Path,
    mut write: impl FnMut(&SpanStore) -> Result<(), String> + Send,
) -> Result<(Data, usize), String> {
    let ((inputs, scale, context), mut filter) = (how, filter.clone());
    if filter.is_empty() {
        let piece_spans = scale.partition_spans.min(4 * scale.piece_spans as u64) as usize;
        let (mut data, mut rest) =
            scan_until_failure(&catalog.places, inputs, context, piece_spans, |piece| write(&piece.distinct().0))?;
        data.errors.splice(0..0, catalog.errors.iter().cloned());
        return Ok((data, rest.logs.kept().len()));
    }
    let narrowed = &catalog.narrowed(&mut filter, how);
    let count = catalog.partitions(how, folder).unwrap_or(1);
    let (mut partitions, mut data) = Partitions::new((catalog, count), (inputs, scale, narrowed), folder, None)?;
    data.check_filterable()?;
    partitions.each((inputs, context), &mut data.inputs, |spans| {
        let selected = filter.selected_traces(spans, context)?;
        write(&filter.whole_traces(spans, context.routes(), |id| selected.contains(id))?)
    })?;
    Ok((data, 0))
}
