//! What the model has not read of a history. It makes the verdict unknown; if it is harmless, or with
//! `unknown-fields = "warn"`, it is the verdict's condition.

use super::request::{CheckOptions, Source};
use crate::{Context, Data};
use causet_checkers::history::History;
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::vocabulary::fields::{
    APPLIED, CONDITION, HARMLESS, IF_ABSENT, INPUT, OUTPUT, STATUS, VALUE, VERSION,
};
use causet_checkers::vocabulary::is_among;
use causet_checkers::vocabulary::operations::{SYNONYMS, is_observation};
use causet_checkers::{Doubt, Prepared};
use causet_formats::{OmittedResult, ReadOptions, UnknownFields};
use causet_platform::external::ModelSession;
use causet_report::outcome::{
    Answer, CheckResult, RemarkKind, Report, Skip, Uncertainty, Unknown, UnreadField, UnreadKind, ViolatingOperation,
};
use causet_traces::extract::UnreadAttribute;
use causet_traces::store::{ReadPosition, SpanStore};

/// Names in documents may be data, and as many as there are operations.
const MAX_PARTS: usize = 20;
const DOCUMENT_ADVICE: [&str; 3] = [
    "# no read returned such an input whole. If it has the arguments of the call, give `input` the path of the value,",
    "# such as \"input.value\" or \"args.1\", and each condition a role. If it is stored as it is, `ignore` says so.",
    "# The roles `if-absent` and `if-version` need the model `versioned-kv`",
];
const NULL_ADVICE: [&str; 2] = [
    "# it is null. If that deletes the key, add the field of the value to `f`, and set in `operations`",
    "# NAME = \"delete\" and \"NAME *\" = \"put\". If the key stays, with null as its value, `ignore` says so",
];
const ATTRIBUTE_ADVICE: &str =
    "record it in `causet.op.key`, `causet.op.input` or `causet.op.output`, or use `ignore` in [history]";
const ATTRIBUTE_SETTING: &str =
    "# a condition belongs in `causet.op.input`, and a result or a version in `causet.op.output`";

/// The open question of what some fields mean.
pub(crate) struct FieldQuestion {
    /// As in "line 3: the field `cf` is unrecognized".
    subject: String,
    /// As in "`cf` does not matter".
    usual_answer: String,
    advice: String,
    /// Whether nothing speaks against the usual answer, so that the verdict under it is worth knowing.
    is_plain: bool,
}

impl FieldQuestion {
    /// The cause of a result that has no verdict under the usual answer.
    pub(crate) fn cause(&self) -> Unknown {
        Unknown::missing_data(format!("{}; {}", self.subject, self.advice))
    }

    /// The doubt of a result that was not checked, if this question is why.
    pub(super) fn doubt_behind(&self, unchecked: &CheckResult) -> Option<Doubt> {
        (unchecked.cause == Some(self.cause())).then_some(Doubt::UnreadField)
    }

    /// Makes the results for one property unknown.
    pub(super) fn withhold(&self, results: &mut Vec<CheckResult>) {
        // Further results are those of the levels that `strongest` has found violated.
        results.truncate(1);
        let result = &mut results[0];

        let Self { subject, usual_answer, advice, .. } = self;
        let cause = if result.is_definite() {
            let verdict = if result.answer == Answer::Holds { "holds" } else { "is violated" };
            Unknown::missing_data(format!("{subject}; if {usual_answer}, the property {verdict}; {advice}"))
        } else if result.doubt.is_some() {
            self.cause()
        } else {
            return;
        };
        result.withhold(Keys::All, Withheld::Both, Uncertainty { cause, doubt: Some(Doubt::UnreadField) });
    }
}

/// Withholds the violations of one property if each may rest on a result that was not recorded.
pub(crate) fn withhold_if_omitted(results: &mut Vec<CheckResult>, omitted: &OmittedResult) {
    let reads_null = |operation: &ViolatingOperation| is_observation(&operation.function) && operation.output.is_nil();
    let examples: Vec<_> = results.iter().flat_map(|result| &result.counterexamples).collect();
    if examples.is_empty() || !examples.iter().all(|example| example.operations.iter().any(reads_null)) {
        return;
    }

    // Further results are those of the levels that `strongest` has found violated.
    results.truncate(1);
    let Skip { position, reason } = &omitted.read;
    results[0].withhold(Keys::All, Withheld::Violations, Unknown::missing_data(format!("{position}: {reason}")));
}

/// Why these fields allow no definite verdict, if so.
pub(crate) fn obstacle(fields: &[UnreadField], context: &Context) -> Option<FieldQuestion> {
    let policy = context.reading().unknown_fields;
    let first = fields.iter().find(|field| is_doubtful(field, policy))?;
    let named =
        Vec::from_iter(fields.iter().filter(|field| policy != UnknownFields::Ask || is_doubtful(field, policy)));

    let position = if first.position.is_empty() { String::new() } else { format!("{}: ", first.position) };
    let (noun, verb) = if named.len() == 1 { ("field", "is") } else { ("fields", "are") };
    // Otherwise one setting may give a verdict that rests on the other fields.
    let deny = match policy {
        UnknownFields::Warn => "set `unknown-fields = \"deny\"`, and ",
        UnknownFields::Deny if named.iter().all(|field| field.kind == UnreadKind::Harmless) => {
            "remove `unknown-fields = \"deny\"`, or "
        }
        _ => "",
    };
    let advice = match UnreadAttribute::is_key(&first.field) {
        true => ATTRIBUTE_ADVICE,
        false => "use `key`, `roles`, `words` or `ignore` in [history]",
    };
    Some(FieldQuestion {
        subject: format!("{position}the {noun} {} {verb} unrecognized", UnreadField::names(named.iter().copied())),
        usual_answer: UnreadField::irrelevant(&named)?,
        advice: format!("{deny}{advice}"),
        is_plain: policy == UnknownFields::Ask && named.iter().all(|field| field.kind == UnreadKind::Plain),
    })
}

fn is_doubtful(field: &UnreadField, policy: UnknownFields) -> bool {
    match field.kind {
        UnreadKind::Suspect => true,
        UnreadKind::Plain => policy != UnknownFields::Warn,
        UnreadKind::Guessed | UnreadKind::Harmless => policy == UnknownFields::Deny,
    }
}

/// The `causet.op.…` attributes that are neither read nor ignored, as fields.
pub(crate) fn attribute_fields(
    unread: &[UnreadAttribute],
    spans: &SpanStore,
    reading: &ReadOptions,
) -> Vec<UnreadField> {
    let meaningful = [CONDITION, IF_ABSENT, VERSION, INPUT, OUTPUT, VALUE, STATUS, APPLIED];

    let mut fields = Vec::new();
    for attribute in unread.iter().filter(|it| !reading.ignores(&it.key) && !reading.spans.ignores(&it.key)) {
        let kind = match attribute.name() {
            name if is_among(name, HARMLESS) => UnreadKind::Harmless,
            name if meaningful.iter().any(|names| is_among(name, names)) => UnreadKind::Suspect,
            _ => UnreadKind::Plain,
        };
        fields.push(UnreadField {
            field: attribute.key.clone(),
            position: format!("span {:016x}", spans.span(attribute.span).id()),
            kind,
            settings: vec![ATTRIBUTE_SETTING.to_owned()],
            ..UnreadField::default()
        });
    }
    fields
}

/// Why the operations of some spans allow no definite verdict, if these attributes are the reason.
pub fn attribute_doubt(unread: &[UnreadAttribute], spans: &SpanStore, reading: &ReadOptions) -> Option<String> {
    let fields = attribute_fields(unread, spans, reading);
    let first = fields.iter().find(|field| is_doubtful(field, reading.unknown_fields))?;
    Some(format!("the field `{}` is unrecognized; {ATTRIBUTE_ADVICE}", first.field))
}

impl Data {
    /// Whether a history has a field that would make its verdict unknown, and that a converted file would lack.
    pub fn has_doubtful_fields(&self, context: &Context) -> bool {
        let is_lost =
            |field: &&UnreadField| field.kind != UnreadKind::Guessed && !self.origins.contains_key(&field.input);
        self.unread_fields.iter().filter(is_lost).any(|field| is_doubtful(field, context.reading().unknown_fields))
    }
}

impl CheckOptions {
    /// Why a built-in model need not be asked: `cause`, or else what is unread. Also returns the question that remains for its
    /// results, and adds the unread fields to the report.
    pub(crate) fn unless_unread(
        &self,
        cause: Option<Unknown>,
        (history, prepared): (&History, Option<&Prepared<'_>>),
        source: &Source<'_>,
        context: &Context,
        report: &mut Report,
    ) -> (Option<Unknown>, Option<FieldQuestion>) {
        let cause = cause.or_else(|| Some(Unknown::missing_data(source.unread.clone()?)));
        let fields = source.unread_by(history, prepared, context);
        let question = obstacle(&fields, context);
        if cause.is_none() || question.is_some() {
            self.note_unread(source.input, fields, context, report);
        }

        // Without its file, the history is a partition or a sample, whose verdict is not that of the whole.
        let is_whole = source.surroundings.file.is_some() || source.spans.is_some();
        let is_tried = |question: &FieldQuestion| question.is_plain && is_whole;
        let cause =
            cause.or_else(|| question.as_ref().filter(|question| !is_tried(question)).map(FieldQuestion::cause));
        (cause, question)
    }

    /// Adds the fields that the results of this check wait for, or rest on.
    pub(crate) fn note_unread(
        &self,
        input: &str,
        mut fields: Vec<UnreadField>,
        context: &Context,
        report: &mut Report,
    ) {
        let policy = context.reading().unknown_fields;
        if obstacle(&fields, context).is_none() {
            // The reader has named its guesses among its assumptions.
            fields.retain(|field| field.kind != UnreadKind::Guessed);
            fields.iter_mut().for_each(|field| field.settings.clear());
            let advice = "`ignore` in [history] declares that, and `--unknown-fields deny` shows other meanings";
            let warning = UnreadField::irrelevant(&Vec::from_iter(&fields)).filter(|_| policy == UnknownFields::Warn);
            let warning = warning.map(|sentence| format!("the verdict is right only if {sentence}; {advice}"));
            report.remark(input, RemarkKind::Warning, warning);
        } else if policy == UnknownFields::Ask {
            fields.retain(|field| is_doubtful(field, policy));
        }
        for field in &mut fields {
            input.clone_into(&mut field.input);
            field.check.clone_from(&self.name);
        }
        report.add_unread(fields);
    }
}

impl Source<'_> {
    /// The fields that the reader has left, and the inputs and outputs that a built-in model does not look at.
    fn unread_by(&self, history: &History, prepared: Option<&Prepared<'_>>, context: &Context) -> Vec<UnreadField> {
        let Some(mut fields) = self.fields.map(<[UnreadField]>::to_vec) else { return Vec::new() };
        if self.spans.is_some() {
            return fields;
        }
        // Jepsen defines what `:value` is.
        let is_jepsen = self.surroundings.file.is_some_and(|(_, format)| format.starts_with("jepsen"));
        for (index, part) in prepared.filter(|_| !is_jepsen).map(Prepared::unread_values).unwrap_or_default() {
            let field = format!("{}.{part}", history.function(index as usize));
            // The reader names a refusal by the function as it was recorded.
            let is_refusal = part == "output" && history.operation(index).output.as_bool().is_some();
            let synonyms =
                SYNONYMS.iter().filter(|names| is_refusal && names.contains(&history.function(index as usize)));
            let reading = context.reading();
            let named = fields.iter().map(|known| &known.field).chain(reading.ignored());
            let is_named = named
                .filter_map(|name| name.strip_suffix(".output"))
                .any(|name| synonyms.clone().any(|names| is_among(name, names)));

            if !is_named && !reading.ignores(&field) {
                let position = self.position(history, index).unwrap_or_default();
                let settings = vec![match part {
                    "key" => {
                        "# it is missing, and other operations have one. If null is a key of its own, `ignore` says so"
                            .to_owned()
                    }
                    _ if is_refusal => {
                        "# false although nothing was in the way. If that may happen, `ignore` says so".to_owned()
                    }
                    _ => format!("# the model does not check this {part}; `key` or `operations` can give it a meaning"),
                }];
                fields.push(UnreadField { field, position, settings, ..UnreadField::default() });
            }
        }
        // These models tell a stored null from an absent key, and many stores do not.
        let stores_null =
            |index: &u32| history.function(*index as usize) == "put" && history.operation(*index).input.is_nil();
        let tells_apart = prepared.is_some_and(|prepared| matches!(prepared.model(), "map" | "versioned-kv"));
        let mut all = (0..history.len() as u32).take_while(|_| tells_apart && !is_jepsen);
        if let Some(index) = all.find(stores_null).filter(|_| !context.reading().ignores("put.input")) {
            let (field, position) = ("put.input".to_owned(), self.position(history, index).unwrap_or_default());
            let settings = NULL_ADVICE.map(str::to_owned).to_vec();
            fields.push(UnreadField { field, position, settings, ..UnreadField::default() });
        }
        let parts = prepared.filter(|_| !is_jepsen).map(Prepared::unconfirmed_parts).unwrap_or_default();
        let parts = parts
            .into_iter()
            .map(|(name, index)| (format!("{}.input.{name}", history.function(index as usize)), index));
        let mut settings = DOCUMENT_ADVICE.map(str::to_owned).to_vec();
        for (field, index) in parts.filter(|(field, _)| !context.reading().ignores(field)).take(MAX_PARTS) {
            let (position, settings) =
                (self.position(history, index).unwrap_or_default(), std::mem::take(&mut settings));
            fields.push(UnreadField { field, position, settings, ..UnreadField::default() });
        }
        fields
    }

    /// The fields that a model of the user's has not read so far.
    pub(crate) fn unread_in(&self, session: &ModelSession) -> Vec<UnreadField> {
        let mut fields = self.fields.unwrap_or_default().to_vec();
        // A model does not get the attributes of spans.
        if self.spans.is_some() {
            return fields;
        }
        fields.retain(|field| field.kind == UnreadKind::Guessed || !session.has_read(&field.field));
        // A program need not say which fields it reads.
        for field in fields.iter_mut().filter(|field| session.needs.fields && field.kind != UnreadKind::Guessed) {
            field.kind = UnreadKind::Harmless;
        }
        fields
    }

    /// Where an operation is in its file.
    fn position(&self, history: &History, index: u32) -> Option<String> {
        // Otherwise positions are those of spans, or of the rows of a partition.
        self.surroundings.file?;
        let position =
            Some(ReadPosition::from_bits(history.position(index as usize)?)).filter(|it| it.get().is_some())?;
        let file = position.input().and_then(|at| self.files.get(at));
        Some(format!("{}{position}", file.map(|file| format!("{file}, ")).unwrap_or_default()))
    }

    /// Begins the cause of an unknown verdict with the position of the operation that it quotes.
    pub(crate) fn locate_quoted(&self, result: &mut CheckResult, history: &History, quoted: Option<u32>) {
        if let Some(cause) = &mut result.cause
            && let Some(position) = quoted.and_then(|index| self.position(history, index))
        {
            cause.detail = format!("{position}: {}", cause.detail);
        }
    }
}
