//! Recognizes a filter among the inputs, as in `causet query traces/ 'duration > 1s'`. As a missing file, it would be followed by
//! the numbers of all spans, which look like its answer. Likewise a command, as in `causet gate -- pytest`.

use causet_formats::input::{self, IgnoreRules, InputPlace};
use causet_pipeline::{TracePrefix, has_comparison};
use causet_traces::conditions::syntax::{self, NodeKind};

/// The digits of a 64-bit id. Fewer could be a date, or a word such as `feed`.
const MIN_ID_DIGITS: usize = 16;

/// Fails if an input is a condition or a trace id that lacks its option.
pub(super) fn refuse_filters(inputs: &[String]) -> Result<(), String> {
    for input in inputs {
        if let Some(advice) = advice(input).filter(|_| !names_data(input)) {
            return Err(format!("`{input}` is no file; {advice}"));
        }
    }
    Ok(())
}

/// Fails if the inputs follow `--` and begin with a program: a bare name that is no file, or a script.
#[cfg(feature = "collect")]
pub(super) fn refuse_command(inputs: &[String]) -> Result<(), String> {
    let words: Vec<_> = std::env::args_os().skip_while(|word| word != "--").skip(1).collect();
    let Some(first) = inputs.first().filter(|_| words.len() == inputs.len()) else { return Ok(()) };

    let is_name = first != "-" && !first.contains(['/', '\\', '.', '*']) && !names_data(first);
    if is_name || is_script(first) {
        return Err(format!("`{first}` is no input; to run it as a command, put --run before `--`"));
    }
    Ok(())
}

#[cfg(feature = "collect")]
fn is_script(path: &str) -> bool {
    use std::io::Read;

    // Reading from a pipe would take its first bytes away.
    let mut start = [0; 2];
    std::path::Path::new(path).is_file()
        && std::fs::File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok()
        && start == *b"#!"
}

fn advice(input: &str) -> Option<String> {
    if input.len() >= MIN_ID_DIGITS && input.parse::<TracePrefix>().is_ok() {
        return Some("the id of a trace follows --trace-id".to_owned());
    }

    // `day=1/spans`, `day=*`, `env=prod.json` and `C:\traces` have the form of a tag.
    let has_extension = input.rsplit_once('.').is_some_and(|(_, end)| end.chars().all(char::is_alphabetic));
    let is_path = !input.contains(' ') && (has_extension || input.contains(['/', '\\', '*']));
    (has_comparison(input) && !is_path || is_condition(input)).then(|| "a condition follows --where".to_owned())
}

fn is_condition(input: &str) -> bool {
    // The name of a file may be a name of the grammar too, but it has no operator.
    let has_operator = |text: &str| {
        syntax::parse(text)
            .is_ok_and(|node| !matches!(node.kind, NodeKind::Call(..) | NodeKind::Text(_) | NodeKind::Number(..)))
    };

    // A mistake may follow the first comparison.
    let text = input.replace(" = ", " == ");
    let beginning = text.split(' ').take(3).collect::<Vec<_>>().join(" ");
    has_operator(&text) || has_operator(&beginning)
}

/// Whether an input exists, or is a glob with matches.
fn names_data(input: &str) -> bool {
    if input::is_backend(input) || std::path::Path::new(input).exists() {
        return true;
    }
    let (places, _) = input::expand(&[input.to_owned()], &IgnoreRules::default(), &|| true);
    places.iter().any(|place| !matches!(place, InputPlace::File { path, .. } if !path.exists()))
}
