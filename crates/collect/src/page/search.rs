//! The pages that search a whole input. The collector and `causet view` serve the same ones, after their checks of access.

use super::response::{html, text};
use super::verdicts::{by_key, is_decided};
use crate::receive::protocol::Body;
use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use causet_pipeline::explorer::{Explorer, MIN_ID_DIGITS, Scope};
use causet_pipeline::{CheckOptions, Context, Data, Filter, Inputs, Moment, TraceOrder, TraceSort, check_each};
use causet_render::search::{self, MAX_TRACES, Operations, SearchForm};
use causet_report::outcome::{Answer, RemarkKind, Report, ShownTrace};
use hyper::body::Incoming;
use hyper::header::{HeaderValue, LOCATION};
use hyper::{Method, Request, Response, StatusCode};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Mutex, oneshot};

const LISTED_TRACES: usize = 20;
const LISTED_GROUPS: usize = 100;
/// A larger input opens with a search, because its analysis would keep the user waiting.
const MAX_OVERVIEW_SPANS: u64 = 300_000;

/// Other requests wait meanwhile.
const MAX_CHECK_TIME: Duration = Duration::from_secs(20);

pub(crate) enum Route {
    Overview,
    Search,
    Groups,
    Attributes,
    Analysis,
    Comparison,
    /// With the id, if the path has it.
    Trace(Option<String>),
}

impl Route {
    pub(crate) fn of(path: &str) -> Option<Self> {
        Some(match path {
            "/search" => Self::Search,
            "/groups" => Self::Groups,
            "/attributes" => Self::Attributes,
            "/analysis" => Self::Analysis,
            "/compare" => Self::Comparison,
            "/trace" => Self::Trace(None),
            _ => Self::Trace(Some(path.strip_prefix("/trace/")?.to_owned())),
        })
    }
}

/// The query of an address.
#[derive(Default)]
struct Parameters {
    form: SearchForm,
    limit: Option<usize>,
    trace_ids: Vec<String>,
    span_id: Option<String>,
}

impl Parameters {
    fn parse(query: &str) -> Result<Self, String> {
        let mut parameters = Self::default();
        for (name, value) in url::form_urlencoded::parse(query.as_bytes()).into_owned() {
            match &*name {
                "where" => parameters.form.condition = value,
                "since" => parameters.form.since = value,
                "until" => parameters.form.until = value,
                "id" | "trace" => parameters.trace_ids.push(value),
                "by" => parameters.form.by = Some(value),
                "sort" => parameters.form.sort = Some(value),
                "span" => parameters.span_id = Some(value),
                "limit" => {
                    let limit = value.parse().ok().filter(|limit| (1..=MAX_TRACES).contains(limit));
                    parameters.limit = Some(limit.ok_or_else(|| format!("limit: expected 1 to {MAX_TRACES}"))?);
                }
                // The script of the page keeps the orders of its own tables here, and other programs append trackers to links.
                "order" | "fbclid" | "gclid" => {}
                _ if name.starts_with("utm_") => {}
                _ => {
                    return Err(format!(
                        "unknown parameter `{name}`; a search takes where, since, until, by, sort and limit"
                    ));
                }
            }
        }
        Ok(parameters)
    }

    fn scope(&self) -> Result<Scope, String> {
        Scope::parse(&self.form.condition, &self.form.since, &self.form.until)
    }
}

pub(crate) struct SearchPages {
    inputs: Inputs,
    reference: Vec<String>,
    /// Without any, the operations are checked as `causet check` does by default.
    checks: Vec<CheckOptions>,
    context: Context,
    max_bytes: Option<u64>,
    /// Requests take turns, which bounds the memory. Each kind has its own queue, because an analysis may take minutes.
    searching: Arc<Mutex<()>>,
    analyzing: Arc<Mutex<()>>,
    fetching: Arc<Mutex<()>>,
}

/// Stops the work for a request when its browser no longer waits, which drops the future of the response.
struct StopOnDrop(Stop);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.raise(CauseKind::Cancelled);
    }
}

impl SearchPages {
    pub(crate) fn new(
        inputs: Inputs,
        reference: Vec<String>,
        checks: Vec<CheckOptions>,
        context: Context,
        max_bytes: Option<u64>,
    ) -> Self {
        Self {
            inputs,
            reference,
            checks,
            context,
            max_bytes,
            searching: Arc::default(),
            analyzing: Arc::default(),
            fetching: Arc::default(),
        }
    }

    fn explorer(&self) -> Explorer {
        Explorer::new(self.inputs.clone(), &self.context, self.max_bytes)
    }

    /// The options of all checks, for the spans that began in a period.
    fn checks_within(&self, since: Option<Moment>, until: Option<Moment>) -> Vec<CheckOptions> {
        let default = self.checks.is_empty().then(CheckOptions::default);
        let completed = |options: &CheckOptions| {
            let follows_workload = self.checks.is_empty() || options.properties.is_empty();
            let timeout = options.timeout.or(Some(MAX_CHECK_TIME));
            let mut options = CheckOptions { follows_workload, since, until, timeout, ..options.clone() };
            if options.properties.is_empty() {
                options.properties = CheckOptions::default().properties;
            }
            options
        };
        self.checks.iter().chain(&default).map(completed).collect()
    }

    pub(super) fn can_check_store(&self) -> bool {
        !self.checks.is_empty() && !self.inputs.paths.is_empty()
    }

    /// The results of the configured checks by key, with their errors and the limit that has ended one.
    pub(super) fn check_store(&self, until: Option<Moment>) -> Report {
        let explorer = self.explorer();
        let mut all = Report::new("check");
        for options in self.checks_within(None, until) {
            // A key is known by its recorded name, so private values go last.
            let mut report = check_each(&explorer.inputs, &options, &explorer.context, |_| {});
            all.results.extend(report.results.iter().flat_map(by_key));
            all.errors.append(&mut report.errors);
            all.cause = all.cause.or(report.cause);
        }
        explorer.context.privacy().conceal(&mut all);
        all
    }

    pub(crate) async fn respond(
        self: Arc<Self>,
        route: Route,
        request: Request<Incoming>,
        recent: Arc<Data>,
    ) -> Response<Body> {
        if request.method() != Method::GET && request.method() != Method::HEAD {
            return text(StatusCode::METHOD_NOT_ALLOWED, "text/plain", "only GET\n".to_owned());
        }
        if is_embedded_elsewhere(&request) {
            return text(StatusCode::FORBIDDEN, "text/plain", "other sites may only link to this page\n".to_owned());
        }

        let query = request.uri().query().unwrap_or_default().to_owned();
        let queue = match route {
            Route::Analysis => &self.analyzing,
            Route::Trace(_) | Route::Comparison => &self.fetching,
            Route::Overview | Route::Search | Route::Groups | Route::Attributes => &self.searching,
        };
        let turn = Arc::clone(queue).lock_owned().await;

        // The blocking threads of the runtime are few, and decode the spans that arrive. If this thread fails, so does `receiver`.
        let (sender, receiver) = oneshot::channel();
        let mut explorer = self.explorer();
        explorer.recent = recent;
        explorer.context = explorer.context.with_exhibits();
        let _waiting = StopOnDrop(explorer.context.stop().clone());
        let _ = std::thread::Builder::new().stack_size(16 << 20).spawn(move || {
            let _ = sender.send(answer(&explorer, &self, &route, &query));
            drop(turn);
        });
        receiver.await.unwrap_or_else(|_| text(StatusCode::INTERNAL_SERVER_ERROR, "text/plain", "failed\n".to_owned()))
    }
}

/// Another site can't read the response, but it could keep the server busy, and time its searches.
fn is_embedded_elsewhere(request: &Request<Incoming>) -> bool {
    let headers = request.headers();
    headers.get("sec-fetch-site").is_some_and(|site| site != "same-origin" && site != "none")
        && headers.get("sec-fetch-dest").is_some_and(|destination| destination != "document")
}

fn answer(explorer: &Explorer, pages: &SearchPages, route: &Route, query: &str) -> Response<Body> {
    let parameters = match Parameters::parse(query) {
        Ok(parameters) => parameters,
        // Links to a trace are passed around, and no parameter could change which one it is.
        Err(_) if matches!(route, Route::Trace(Some(_))) => Parameters::default(),
        Err(message) => return bad_request(&SearchForm::default(), &message),
    };

    let page = match route {
        Route::Groups => groups(explorer, &parameters),
        Route::Overview | Route::Search | Route::Analysis if parameters.form.by.is_some() => {
            Err("by: only /groups has groups".to_owned())
        }
        Route::Search | Route::Analysis if let Some(page) = typed_trace(explorer, &parameters.form.condition) => {
            Ok(page)
        }
        Route::Overview if pages.reference.is_empty() && explorer.estimated_spans() > MAX_OVERVIEW_SPANS => {
            results(explorer, &parameters)
        }
        Route::Search => results(explorer, &parameters),
        Route::Overview | Route::Analysis => analysis(explorer, pages, &parameters),
        Route::Attributes => terms(explorer, &parameters.form),
        Route::Comparison => comparison(explorer, &parameters.trace_ids),
        Route::Trace(None) if let Some(span) = &parameters.span_id => return trace_of_span(explorer, span),
        Route::Trace(id) => return trace(explorer, id.as_ref().or(parameters.trace_ids.first()).map_or("", |id| id)),
    };
    page.map_or_else(|message| bad_request(&parameters.form, &message), |page| html(&page))
}

fn bad_request(form: &SearchForm, message: &str) -> Response<Body> {
    let mut response = html(&search::mistake(form, message.trim_start_matches("--where ")));
    *response.status_mut() = StatusCode::BAD_REQUEST;
    response
}

fn results(explorer: &Explorer, parameters: &Parameters) -> Result<String, String> {
    let (form, scope) = (&parameters.form, parameters.scope()?);
    let limit = parameters.limit.unwrap_or(LISTED_TRACES);

    if form.sort.as_deref().map(TraceSort::parse).transpose()? == Some(TraceOrder::Latest.into())
        && let Some(report) = explorer.latest(&scope, limit)
    {
        return Ok(search::latest(form, &report));
    }
    Ok(search::results(form, &explorer.search(&scope, form.sort.as_deref(), limit)?))
}

fn groups(explorer: &Explorer, parameters: &Parameters) -> Result<String, String> {
    let (form, limit) = (&parameters.form, parameters.limit.unwrap_or(LISTED_GROUPS));
    let (report, breakdown) =
        explorer.breakdown(&parameters.scope()?, form.by.as_deref(), form.sort.as_deref(), limit)?;
    Ok(search::groups(form, &report, breakdown.as_ref()))
}

fn terms(explorer: &Explorer, form: &SearchForm) -> Result<String, String> {
    let mut terms = explorer.terms()?;
    terms.attributes.retain(|key| explorer.context.privacy().is_public(key));
    Ok(search::terms(form, &terms))
}

/// The page of a trace, if a search is just its id. An index finds that without reading the other traces.
fn typed_trace(explorer: &Explorer, search: &str) -> Option<String> {
    let id = Some(search.trim()).filter(|id| id.len() >= MIN_ID_DIGITS)?;
    Some(search::report(&SearchForm::default(), &explorer.trace(id).ok()??, Operations::Unchecked))
}

fn analysis(explorer: &Explorer, pages: &SearchPages, parameters: &Parameters) -> Result<String, String> {
    // Saved addresses have an order, although an analysis lists the most telling traces first.
    parameters.form.sort.as_deref().map(TraceSort::parse).transpose()?;
    let scope = parameters.scope()?;
    let mut report = explorer.analyze(&scope, &pages.reference)?;

    let has_spans = report.inputs.iter().any(|input| input.spans > 0);
    if !has_spans && report.inputs.iter().any(|input| input.operations > 0) {
        report = explorer.check(&CheckOptions { follows_workload: true, ..CheckOptions::default() });
    }

    let has_operations = report.analysis.summary.is_some_and(|summary| summary.operations > 0);
    let can_check = !explorer.inputs.paths.is_empty() && has_spans && (has_operations || !pages.checks.is_empty());
    let operations =
        if can_check { add_verdicts(explorer, pages, &scope.filter, &mut report) } else { Operations::Unchecked };
    Ok(search::report(&parameters.form, &report, operations))
}

/// Adds the violations in the period of a filter. Its conditions don't apply: a selection has only a part of each history.
fn add_verdicts(explorer: &Explorer, pages: &SearchPages, filter: &Filter, report: &mut Report) -> Operations {
    let (mut operations, mut warnings) = (Operations::Valid, Vec::new());
    for options in pages.checks_within(filter.since, filter.until) {
        let mut checked = explorer.check(&options);
        if !is_decided(&checked) {
            operations = Operations::Undecided;
        }
        let undecided = checked.results.iter().filter(|result| result.answer == Answer::Unknown);
        warnings.extend(undecided.map(|result| format!("{} is undecided; `causet check` says why", result.property)));
        warnings.extend(checked.errors.iter().map(ToString::to_string));

        checked.results.retain(|result| result.answer == Answer::Violated);
        if !checked.results.is_empty() {
            report.results.append(&mut checked.results);
            report.exhibits.histories.append(&mut checked.exhibits.histories);
        }
    }

    if !filter.conditions.is_empty() && !report.results.is_empty() {
        warnings.push("the verdict is about all operations of the period, also those that the search omits".to_owned());
    }
    report.remark("operations", RemarkKind::Warning, warnings);
    operations
}

/// Leads to the trace of a span. The live check keeps only the ids of spans.
fn trace_of_span(explorer: &Explorer, span: &str) -> Response<Body> {
    let find = || {
        let span = format!("{:016x}", u64::from_str_radix(span, 16).ok()?);
        let found = explorer.search(&Scope::parse(&format!("text(\"{span}\")"), "", "").ok()?, None, 1).ok()?;
        let trace = found.traces?.pop()?.trace_id;
        HeaderValue::from_str(&format!("/trace/{trace}#trace={trace}&span={span}")).ok()
    };
    let Some(address) = find() else {
        return text(StatusCode::NOT_FOUND, "text/plain", "no trace has this span\n".to_owned());
    };

    let mut response = text(StatusCode::SEE_OTHER, "text/plain", String::new());
    response.headers_mut().insert(LOCATION, address);
    response
}

fn trace(explorer: &Explorer, id: &str) -> Response<Body> {
    let reason = match explorer.trace(id) {
        Ok(Some(report)) => return html(&search::report(&SearchForm::default(), &report, Operations::Unchecked)),
        Ok(None) if explorer.inputs.paths.is_empty() => "not found, or no longer in memory".to_owned(),
        Ok(None) => "no such trace in the store".to_owned(),
        Err(message) => message,
    };
    text(StatusCode::NOT_FOUND, "text/plain; charset=utf-8", reason + "\n")
}

fn comparison(explorer: &Explorer, ids: &[String]) -> Result<String, String> {
    let [first, second] = ids else { return Err(format!("select two traces to compare, not {}", ids.len())) };
    Ok(search::comparison(&shown_trace(explorer, first)?, &shown_trace(explorer, second)?))
}

fn shown_trace(explorer: &Explorer, id: &str) -> Result<ShownTrace, String> {
    explorer
        .trace(id)?
        .and_then(|mut report| report.exhibits.traces.pop())
        .ok_or_else(|| format!("no trace has the id {id}"))
}
