// Written by .ci/pin-release. Never edit it: a line that does not compile is a program that no longer does.
use causet_checkers::ClockBounds as _;
pin! { fn f(x: &causet_checkers::ClockBounds) { if let causet_checkers::ClockBounds { difference: a0, processes: a1, } = x { let _: &(i64) = a0; let _: &(std::vec::Vec<(std::string::String, i64)>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::ClockBounds>(); } }
use causet_checkers::Clocks as _;
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Exact { } = x { } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Within { 0: a0, } = x { let _: &(causet_checkers::ClockBounds) = a0; } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Measured { 0: a0, } = x { let _: &(std::vec::Vec<std::vec::Vec<i64>>) = a0; } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Auto { } = x { } } }
pin! { fn f(x: &causet_checkers::Clocks) { match x { causet_checkers::Clocks::Exact { .. } | causet_checkers::Clocks::Within { .. } | causet_checkers::Clocks::Measured { .. } | causet_checkers::Clocks::Auto { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::Clocks>(); } }
pin! { fn f(a0: &causet_checkers::Clocks, a1: &causet_checkers::history::History) { let _: std::result::Result<(), causet_checkers::QueryError> = <causet_checkers::Clocks>::fit(a0, a1); } }
use causet_checkers::CustomModel as _;
pin! { fn f(x: &causet_checkers::CustomModel) { if let causet_checkers::CustomModel { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::CustomModel>(); } }
pin! { fn f(a0: impl causet_checkers::models::Model + std::clone::Clone) -> causet_checkers::CustomModel { <causet_checkers::CustomModel>::new(a0) } }
pin! { fn f(a0: causet_checkers::CustomModel, a1: impl std::iter::IntoIterator<Item = causet_checkers::history::Value>) { let _: causet_checkers::CustomModel = <causet_checkers::CustomModel>::with_partitions(a0, a1); } }
pin! { fn f<'a>(a0: &causet_checkers::CustomModel, a1: &'a causet_checkers::history::History, a2: &'a causet_checkers::Query<'a>) { let _: causet_checkers::Prepared<'a> = <causet_checkers::CustomModel>::prepare(a0, a1, a2); } }
use causet_checkers::HappensBefore as _;
pin! { fn f(x: &causet_checkers::HappensBefore) { if let causet_checkers::HappensBefore { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::HappensBefore>(); } }
pin! { fn f(a0: usize, a1: std::vec::Vec<(u32, u32)>, a2: std::vec::Vec<(u32, std::option::Option<u32>)>) -> causet_checkers::HappensBefore { <causet_checkers::HappensBefore>::new(a0, a1, a2) } }
pin! { fn f(a0: causet_checkers::HappensBefore, a1: std::option::Option<std::string::String>) { let _: causet_checkers::HappensBefore = <causet_checkers::HappensBefore>::with_unordered(a0, a1); } }
use causet_checkers::Outcome as _;
pin! { fn f(x: &causet_checkers::Outcome) { if let causet_checkers::Outcome { verdict: a0, model: a1, property: a2, partitions: a3, violated: a4, unknown: a5, operations: a6, pending: a7, engines: a8, } = x { let _: &(causet_checkers::verdict::Verdict) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(usize) = a3; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a4; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a5; let _: &(usize) = a6; let _: &(usize) = a7; let _: &(std::collections::BTreeMap<&'static str, usize>) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::Outcome>(); } }
use causet_checkers::Prepared as _;
pin! { fn f<'a>(x: &causet_checkers::Prepared<'a>) { if let causet_checkers::Prepared { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::Prepared<'a>>(); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &str, a2: &causet_checkers::Clocks) { let _: std::result::Result<causet_checkers::Outcome, causet_checkers::QueryError> = <causet_checkers::Prepared<'_>>::check_with_clocks(a0, a1, a2); } }
pin! { fn f<'b>(a0: &causet_checkers::Prepared<'_>, a1: &'b causet_checkers::history::History, a2: &'b causet_checkers::Query<'b>) { let _: std::result::Result<causet_checkers::Prepared<'b>, causet_checkers::QueryError> = <causet_checkers::Prepared<'_>>::again(a0, a1, a2); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &str, a2: &causet_checkers::HappensBefore) { let _: std::result::Result<causet_checkers::Outcome, causet_checkers::QueryError> = <causet_checkers::Prepared<'_>>::check_in_order(a0, a1, a2); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { let _: std::vec::Vec<causet_checkers::history::Value> = <causet_checkers::Prepared<'_>>::initial_values(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &str) { let _: std::option::Option<u32> = <causet_checkers::Prepared<'_>>::doubted_operation(a0, a1); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { let _: std::option::Option<&str> = <causet_checkers::Prepared<'_>>::unread_results(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { <causet_checkers::Prepared<'_>>::keys(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &causet_checkers::budget::Budget) { let _: std::result::Result<std::vec::Vec<u32>, causet_checkers::verdict::Verdict> = <causet_checkers::Prepared<'_>>::linearization(a0, a1); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &causet_checkers::history::Value, a2: &mut causet_checkers::budget::Meter<'_>) { let _: std::option::Option<causet_checkers::Replay> = <causet_checkers::Prepared<'_>>::replay(a0, a1, a2); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &str) { let _: std::vec::Vec<std::string::String> = <causet_checkers::Prepared<'_>>::warnings(a0, a1); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { let _: std::vec::Vec<std::string::String> = <causet_checkers::Prepared<'_>>::assumptions(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: &str) { let _: std::result::Result<causet_checkers::Outcome, causet_checkers::QueryError> = <causet_checkers::Prepared<'_>>::check(a0, a1); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { let _: &'static str = <causet_checkers::Prepared<'_>>::model(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>) { let _: std::vec::Vec<causet_checkers::properties::Standing> = <causet_checkers::Prepared<'_>>::levels(a0); } }
pin! { fn f(a0: &causet_checkers::Prepared<'_>, a1: impl std::ops::Fn(&'static str) -> causet_checkers::Outcome) { let _: std::vec::Vec<causet_checkers::properties::Standing> = <causet_checkers::Prepared<'_>>::levels_by(a0, a1); } }
use causet_checkers::Query as _;
pin! { fn f<'a>(x: &causet_checkers::Query<'a>) { if let causet_checkers::Query { model: a0, options: a1, property: a2, per_key: a3, shrink: a4, fail_fast: a5, start_is_known: a6, budget: a7, } = x { let _: &(std::option::Option<&'a str>) = a0; let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a1; let _: &(&'a str) = a2; let _: &(bool) = a3; let _: &(causet_checkers::Shrink) = a4; let _: &(bool) = a5; let _: &(bool) = a6; let _: &(causet_checkers::budget::Budget) = a7; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::Query<'a>>(); } }
use causet_checkers::QueryError as _;
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownModel { name: a0, known: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownProperty { name: a0, known: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownOption { model: a0, name: a1, known: a2, } = x { let _: &(&'static str) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<&'static str>) = a2; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::BadOption { model: a0, name: a1, expected: a2, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::AmbiguousModel { functions: a0, candidates: a1, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownProcess { name: a0, known: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { match x { causet_checkers::QueryError::UnknownModel { .. } | causet_checkers::QueryError::UnknownProperty { .. } | causet_checkers::QueryError::UnknownOption { .. } | causet_checkers::QueryError::BadOption { .. } | causet_checkers::QueryError::AmbiguousModel { .. } | causet_checkers::QueryError::UnknownProcess { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::QueryError>(); } }
use causet_checkers::Replay as _;
pin! { fn f(x: &causet_checkers::Replay) { if let causet_checkers::Replay { initial: a0, steps: a1, stuck: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(u32, std::string::String)>) = a1; let _: &(std::option::Option<u32>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::Replay>(); } }
use causet_checkers::Shrink as _;
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Off { } = x { } } }
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Auto { } = x { } } }
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Full { } = x { } } }
pin! { fn f(x: &causet_checkers::Shrink) { match x { causet_checkers::Shrink::Off { .. } | causet_checkers::Shrink::Auto { .. } | causet_checkers::Shrink::Full { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::Shrink>(); } }
use causet_checkers::assert_linearizable as _;
use causet_checkers::budget as _;
use causet_checkers::budget::Budget as _;
pin! { fn f(x: &causet_checkers::budget::Budget) { if let causet_checkers::budget::Budget { steps: a0, bytes: a1, stop: a2, stages: a3, } = x { let _: &(std::option::Option<u64>) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(causet_checkers::budget::Stop) = a2; let _: &(causet_checkers::budget::Stages) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::budget::Budget>(); } }
pin! { fn f(a0: &causet_checkers::budget::Budget) { let _: u64 = <causet_checkers::budget::Budget>::bytes(a0); } }
pin! { fn f(a0: &causet_checkers::budget::Budget) { let _: causet_checkers::budget::Meter<'_> = <causet_checkers::budget::Budget>::meter(a0); } }
use causet_checkers::budget::CheckStage as _;
pin! { fn f(x: &causet_checkers::budget::CheckStage) { if let causet_checkers::budget::CheckStage::Deciding { } = x { } } }
pin! { fn f(x: &causet_checkers::budget::CheckStage) { if let causet_checkers::budget::CheckStage::Minimizing { } = x { } } }
pin! { fn f(x: &causet_checkers::budget::CheckStage) { match x { causet_checkers::budget::CheckStage::Deciding { .. } | causet_checkers::budget::CheckStage::Minimizing { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::budget::CheckStage>(); } }
use causet_checkers::budget::Meter as _;
pin! { fn f<'a>(x: &causet_checkers::budget::Meter<'a>) { if let causet_checkers::budget::Meter { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::budget::Meter<'a>>(); } }
pin! { fn f<'a>(a0: &mut causet_checkers::budget::Meter<'a>, a1: u64) { let _: std::result::Result<(), causet_checkers::verdict::CauseKind> = <causet_checkers::budget::Meter<'a>>::step(a0, a1); } }
pin! { fn f<'a>(a0: &mut causet_checkers::budget::Meter<'a>, a1: u64) { let _: std::result::Result<(), causet_checkers::verdict::CauseKind> = <causet_checkers::budget::Meter<'a>>::hold(a0, a1); } }
pin! { fn f<'a>(a0: &causet_checkers::budget::Meter<'a>) { let _: u64 = <causet_checkers::budget::Meter<'a>>::steps(a0); } }
pin! { fn f<'a>(a0: &causet_checkers::budget::Meter<'a>, a1: causet_checkers::verdict::CauseKind, a2: &str) { let _: causet_checkers::verdict::Cause = <causet_checkers::budget::Meter<'a>>::cause(a0, a1, a2); } }
use causet_checkers::budget::Shrink as _;
use causet_checkers::budget::Stages as _;
pin! { fn f(x: &causet_checkers::budget::Stages) { if let causet_checkers::budget::Stages { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet_checkers::budget::Stages>(); } }
pin! { fn f(a0: impl std::ops::Fn(causet_checkers::budget::CheckStage) + std::marker::Send + std::marker::Sync + 'static) -> causet_checkers::budget::Stages { <causet_checkers::budget::Stages>::new(a0) } }
use causet_checkers::budget::Stop as _;
pin! { fn f(x: &causet_checkers::budget::Stop) { if let causet_checkers::budget::Stop { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::budget::Stop>(); } }
pin! { fn f() -> causet_checkers::budget::Stop { <causet_checkers::budget::Stop>::new() } }
pin! { fn f(a0: &causet_checkers::budget::Stop, a1: causet_checkers::verdict::CauseKind) { <causet_checkers::budget::Stop>::raise(a0, a1); } }
pin! { fn f(a0: &causet_checkers::budget::Stop) { let _: std::option::Option<causet_checkers::verdict::CauseKind> = <causet_checkers::budget::Stop>::raised(a0); } }
use causet_checkers::check as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: &causet_checkers::Query<'_>) -> std::result::Result<causet_checkers::Outcome, causet_checkers::QueryError> { causet_checkers::check(a0, a1) } }
use causet_checkers::check_model as _;
pin! { fn f<M: causet_checkers::models::Model>(a0: &causet_checkers::history::History, a1: &M, a2: &causet_checkers::budget::Budget) -> causet_checkers::verdict::Verdict { causet_checkers::check_model::<M>(a0, a1, a2) } }
use causet_checkers::explain as _;
use causet_checkers::explain::Style as _;
pin! { fn f(x: &causet_checkers::explain::Style) { if let causet_checkers::explain::Style { width: a0, ascii: a1, } = x { let _: &(usize) = a0; let _: &(bool) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::explain::Style>(); } }
use causet_checkers::explain::etcd_words as _;
pin! { fn f(a0: &str, a1: &causet_checkers::history::Value, a2: causet_checkers::history::Status, a3: &causet_checkers::history::Value) -> std::option::Option<std::string::String> { causet_checkers::explain::etcd_words(a0, a1, a2, a3) } }
use causet_checkers::explain::text as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: &causet_checkers::verdict::Counterexample, a2: causet_checkers::explain::Style) -> std::string::String { causet_checkers::explain::text(a0, a1, a2) } }
use causet_checkers::explain::timeline as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: &causet_checkers::verdict::Counterexample, a2: causet_checkers::explain::Style) -> std::string::String { causet_checkers::explain::timeline(a0, a1, a2) } }
use causet_checkers::explain::words as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: u32) -> std::string::String { causet_checkers::explain::words(a0, a1) } }
use causet_checkers::history as _;
use causet_checkers::history::Complete as _;
pin! { fn f<'a>(x: &causet_checkers::history::Complete<'a>) { if let causet_checkers::history::Complete { process: a0, function: a1, key: a2, input: a3, call: a4, ret: a5, completion: a6, } = x { let _: &(&'a str) = a0; let _: &(&'a str) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(causet_checkers::history::Value) = a3; let _: &(i64) = a4; let _: &(std::option::Option<i64>) = a5; let _: &(causet_checkers::history::Completion) = a6; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Complete<'a>>(); } }
use causet_checkers::history::Completion as _;
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Ok { 0: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Fail { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Info { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Completion) { match x { causet_checkers::history::Completion::Ok { .. } | causet_checkers::history::Completion::Fail { .. } | causet_checkers::history::Completion::Info { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Completion>(); } }
use causet_checkers::history::Float as _;
pin! { fn f(x: &causet_checkers::history::Float) { if let causet_checkers::history::Float { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Float>(); } }
pin! { fn f(a0: f64) -> causet_checkers::history::Float { <causet_checkers::history::Float>::new(a0) } }
pin! { fn f(a0: causet_checkers::history::Float) { let _: f64 = <causet_checkers::history::Float>::get(a0); } }
use causet_checkers::history::History as _;
pin! { fn f(x: &causet_checkers::history::History) { if let causet_checkers::history::History { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::History>(); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: &[causet_checkers::history::Operation] = <causet_checkers::history::History>::operations(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: &[causet_checkers::history::Operation] = <causet_checkers::history::History>::failures(a0); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: u32) { let _: &causet_checkers::history::Operation = <causet_checkers::history::History>::operation(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History) { <causet_checkers::history::History>::by_call(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: &causet_checkers::history::Names = <causet_checkers::history::History>::functions(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: &causet_checkers::history::Names = <causet_checkers::history::History>::processes(a0); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: usize) { let _: &str = <causet_checkers::history::History>::function(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: usize) { let _: &str = <causet_checkers::history::History>::process(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: usize) { let _: std::option::Option<(i64, i64)> = <causet_checkers::history::History>::time_ns(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: usize) { let _: std::option::Option<u64> = <causet_checkers::history::History>::position(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: usize) { let _: &causet_checkers::history::Value = <causet_checkers::history::History>::fields(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: usize = <causet_checkers::history::History>::len(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: bool = <causet_checkers::history::History>::is_empty(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: usize = <causet_checkers::history::History>::pending(a0); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: std::option::Option<&causet_checkers::history::Value> = <causet_checkers::history::History>::initial(a0); } }
pin! { fn f(a0: causet_checkers::history::History) { let _: causet_checkers::history::History = <causet_checkers::history::History>::beginning_late(a0); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: impl std::ops::Fn(&str) -> &str) { let _: causet_checkers::history::History = <causet_checkers::history::History>::with_function_names(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::History) { let _: usize = <causet_checkers::history::History>::failed(a0); } }
use causet_checkers::history::HistoryBuilder as _;
pin! { fn f(x: &causet_checkers::history::HistoryBuilder) { if let causet_checkers::history::HistoryBuilder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::HistoryBuilder>(); } }
pin! { fn f() -> causet_checkers::history::HistoryBuilder { <causet_checkers::history::HistoryBuilder>::new() } }
pin! { fn f(a0: &causet_checkers::history::HistoryBuilder) { let _: usize = <causet_checkers::history::HistoryBuilder>::len(a0); } }
pin! { fn f(a0: &causet_checkers::history::HistoryBuilder) { let _: bool = <causet_checkers::history::HistoryBuilder>::is_empty(a0); } }
pin! { fn f(a0: &causet_checkers::history::HistoryBuilder, a1: &str) { let _: bool = <causet_checkers::history::HistoryBuilder>::has_function(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: &str, a2: &str, a3: causet_checkers::history::Value, a4: causet_checkers::history::Value, a5: std::option::Option<i64>) { let _: std::result::Result<(), causet_checkers::history::Malformed> = <causet_checkers::history::HistoryBuilder>::invoke(a0, a1, a2, a3, a4, a5); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: &str, a2: &str, a3: causet_checkers::history::Completion, a4: std::option::Option<i64>) { let _: std::result::Result<(), causet_checkers::history::Malformed> = <causet_checkers::history::HistoryBuilder>::complete(a0, a1, a2, a3, a4); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: causet_checkers::history::Value) { <causet_checkers::history::HistoryBuilder>::set_fields(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: u64) { <causet_checkers::history::HistoryBuilder>::set_position(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: impl std::ops::Fn(u64) -> u64) { <causet_checkers::history::HistoryBuilder>::map_positions(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: causet_checkers::history::Value) { <causet_checkers::history::HistoryBuilder>::set_initial(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::HistoryBuilder, a1: &str) { let _: std::option::Option<&causet_checkers::history::Value> = <causet_checkers::history::HistoryBuilder>::open_input(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: &str, a2: causet_checkers::history::Value) { <causet_checkers::history::HistoryBuilder>::set_open_input(a0, a1, a2); } }
pin! { fn f(a0: &mut causet_checkers::history::HistoryBuilder, a1: causet_checkers::history::Complete<'_>) { let _: std::result::Result<(), causet_checkers::history::Malformed> = <causet_checkers::history::HistoryBuilder>::operation(a0, a1); } }
pin! { fn f(a0: causet_checkers::history::HistoryBuilder) { let _: causet_checkers::history::History = <causet_checkers::history::HistoryBuilder>::finish(a0); } }
use causet_checkers::history::Malformed as _;
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::StillOpen { process: a0, function: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::NotCalled { process: a0, function: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::OtherFunction { process: a0, called: a1, completed: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::ReturnBeforeCall { process: a0, function: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { match x { causet_checkers::history::Malformed::StillOpen { .. } | causet_checkers::history::Malformed::NotCalled { .. } | causet_checkers::history::Malformed::OtherFunction { .. } | causet_checkers::history::Malformed::ReturnBeforeCall { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Malformed>(); } }
use causet_checkers::history::Names as _;
pin! { fn f(x: &causet_checkers::history::Names) { if let causet_checkers::history::Names { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Names>(); } }
pin! { fn f(a0: &causet_checkers::history::Names, a1: u32) { let _: &str = <causet_checkers::history::Names>::get(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::Names, a1: &str) { let _: std::option::Option<u32> = <causet_checkers::history::Names>::find(a0, a1); } }
pin! { fn f(a0: &causet_checkers::history::Names) { <causet_checkers::history::Names>::iter(a0); } }
pin! { fn f(a0: &causet_checkers::history::Names) { let _: usize = <causet_checkers::history::Names>::len(a0); } }
pin! { fn f(a0: &causet_checkers::history::Names) { let _: bool = <causet_checkers::history::Names>::is_empty(a0); } }
use causet_checkers::history::OPEN as _;
pin! { fn f() { let _ = &causet_checkers::history::OPEN; } }
use causet_checkers::history::Operation as _;
pin! { fn f(x: &causet_checkers::history::Operation) { if let causet_checkers::history::Operation { key: a0, input: a1, output: a2, call: a3, ret: a4, function: a5, process: a6, status: a7, } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(i64) = a3; let _: &(i64) = a4; let _: &(u32) = a5; let _: &(u32) = a6; let _: &(causet_checkers::history::Status) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Operation>(); } }
use causet_checkers::history::Status as _;
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Ok { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Info { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Fail { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Status) { match x { causet_checkers::history::Status::Ok { .. } | causet_checkers::history::Status::Info { .. } | causet_checkers::history::Status::Fail { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Status>(); } }
pin! { fn f(a0: causet_checkers::history::Status) { let _: &'static str = <causet_checkers::history::Status>::id(a0); } }
use causet_checkers::history::Value as _;
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Nil { } = x { } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Bool { 0: a0, } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Int { 0: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Float { 0: a0, } = x { let _: &(causet_checkers::history::Float) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::BigInt { 0: a0, } = x { let _: &(std::sync::Arc<str>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Str { 0: a0, } = x { let _: &(std::sync::Arc<str>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::List { 0: a0, } = x { let _: &(std::sync::Arc<[causet_checkers::history::Value]>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Map { 0: a0, } = x { let _: &(std::sync::Arc<[(causet_checkers::history::Value, causet_checkers::history::Value)]>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { match x { causet_checkers::history::Value::Nil { .. } | causet_checkers::history::Value::Bool { .. } | causet_checkers::history::Value::Int { .. } | causet_checkers::history::Value::Float { .. } | causet_checkers::history::Value::BigInt { .. } | causet_checkers::history::Value::Str { .. } | causet_checkers::history::Value::List { .. } | causet_checkers::history::Value::Map { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::recorder::ToValue + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::convert::From<bool> + std::convert::From<i64> + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::history::Value>(); } }
pin! { fn f(a0: &str) -> causet_checkers::history::Value { <causet_checkers::history::Value>::str(a0) } }
pin! { fn f(a0: f64) -> causet_checkers::history::Value { <causet_checkers::history::Value>::float(a0) } }
pin! { fn f(a0: impl std::iter::IntoIterator<Item = causet_checkers::history::Value>) -> causet_checkers::history::Value { <causet_checkers::history::Value>::list(a0) } }
pin! { fn f(a0: impl std::iter::IntoIterator<Item = (causet_checkers::history::Value, causet_checkers::history::Value)>) -> causet_checkers::history::Value { <causet_checkers::history::Value>::map(a0) } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: bool = <causet_checkers::history::Value>::is_nil(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: std::option::Option<&[causet_checkers::history::Value]> = <causet_checkers::history::Value>::as_list(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: std::option::Option<(&causet_checkers::history::Value, &causet_checkers::history::Value)> = <causet_checkers::history::Value>::as_pair(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: std::option::Option<&str> = <causet_checkers::history::Value>::as_str(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: std::option::Option<i64> = <causet_checkers::history::Value>::as_int(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) { let _: std::option::Option<bool> = <causet_checkers::history::Value>::as_bool(a0); } }
use causet_checkers::isolation as _;
use causet_checkers::isolation::Anomalies as _;
pin! { fn f(x: &causet_checkers::isolation::Anomalies) { if let causet_checkers::isolation::Anomalies { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::isolation::Anomalies>(); } }
pin! { fn f(a0: causet_checkers::isolation::Anomalies, a1: causet_checkers::isolation::Anomaly) { let _: bool = <causet_checkers::isolation::Anomalies>::has(a0, a1); } }
use causet_checkers::isolation::Anomaly as _;
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::DuplicateElements { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G0 { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::DirtyUpdate { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1a { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1b { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1c { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::IncompatibleOrder { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::UnwrittenRead { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::Internal { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::FutureRead { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::NonMonotonicRead { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::NonRepeatableRead { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::FracturedRead { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::LostUpdate { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::CausalityViolation { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::GSingle { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::LongFork { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::GNonadjacent { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::WriteSkew { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G2Item { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { match x { causet_checkers::isolation::Anomaly::DuplicateElements { .. } | causet_checkers::isolation::Anomaly::G0 { .. } | causet_checkers::isolation::Anomaly::DirtyUpdate { .. } | causet_checkers::isolation::Anomaly::G1a { .. } | causet_checkers::isolation::Anomaly::G1b { .. } | causet_checkers::isolation::Anomaly::G1c { .. } | causet_checkers::isolation::Anomaly::IncompatibleOrder { .. } | causet_checkers::isolation::Anomaly::UnwrittenRead { .. } | causet_checkers::isolation::Anomaly::Internal { .. } | causet_checkers::isolation::Anomaly::FutureRead { .. } | causet_checkers::isolation::Anomaly::NonMonotonicRead { .. } | causet_checkers::isolation::Anomaly::NonRepeatableRead { .. } | causet_checkers::isolation::Anomaly::FracturedRead { .. } | causet_checkers::isolation::Anomaly::LostUpdate { .. } | causet_checkers::isolation::Anomaly::CausalityViolation { .. } | causet_checkers::isolation::Anomaly::GSingle { .. } | causet_checkers::isolation::Anomaly::LongFork { .. } | causet_checkers::isolation::Anomaly::GNonadjacent { .. } | causet_checkers::isolation::Anomaly::WriteSkew { .. } | causet_checkers::isolation::Anomaly::G2Item { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::isolation::Anomaly>(); } }
pin! { fn f() { let _ = &<causet_checkers::isolation::Anomaly>::ALL; } }
pin! { fn f(a0: causet_checkers::isolation::Anomaly) { let _: &'static str = <causet_checkers::isolation::Anomaly>::id(a0); } }
pin! { fn f(a0: causet_checkers::isolation::Anomaly) { let _: &'static str = <causet_checkers::isolation::Anomaly>::summary(a0); } }
use causet_checkers::isolation::IsolationAnalysis as _;
pin! { fn f<'h>(x: &causet_checkers::isolation::IsolationAnalysis<'h>) { if let causet_checkers::isolation::IsolationAnalysis { .. } = x { } } }
pin! { fn f<'h>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::isolation::IsolationAnalysis<'h>>(); } }
pin! { fn f<'h>(a0: &'h causet_checkers::history::History, a1: std::option::Option<&'h causet_checkers::history::Value>) -> std::result::Result<causet_checkers::isolation::IsolationAnalysis<'h>, causet_checkers::models::Unsupported> { <causet_checkers::isolation::IsolationAnalysis<'h>>::new(a0, a1) } }
pin! { fn f<'h>(a0: &causet_checkers::isolation::IsolationAnalysis<'h>, a1: &causet_checkers::isolation::Level, a2: &causet_checkers::budget::Budget) { let _: causet_checkers::verdict::Verdict = <causet_checkers::isolation::IsolationAnalysis<'h>>::judge(a0, a1, a2); } }
use causet_checkers::isolation::LEVELS as _;
pin! { fn f() { let _ = &causet_checkers::isolation::LEVELS; } }
use causet_checkers::isolation::Level as _;
pin! { fn f(x: &causet_checkers::isolation::Level) { if let causet_checkers::isolation::Level { id: a0, summary: a1, note: a2, forbids: a3, scope: a4, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet_checkers::isolation::Anomalies) = a3; let _: &(causet_checkers::isolation::LevelScope) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::isolation::Level>(); } }
pin! { fn f(a0: &causet_checkers::isolation::Level, a1: causet_checkers::isolation::Anomaly, a2: causet_checkers::isolation::LevelScope) { let _: bool = <causet_checkers::isolation::Level>::excludes(a0, a1, a2); } }
pin! { fn f(a0: &str) -> std::option::Option<&'static causet_checkers::isolation::Level> { <causet_checkers::isolation::Level>::find(a0) } }
pin! { fn f(a0: &causet_checkers::isolation::Level) { let _: std::string::String = <causet_checkers::isolation::Level>::documentation(a0); } }
pin! { fn f(a0: &causet_checkers::isolation::Level, a1: &causet_checkers::isolation::Level) { let _: bool = <causet_checkers::isolation::Level>::implies(a0, a1); } }
use causet_checkers::isolation::LevelScope as _;
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Plain { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Session { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Time { } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { match x { causet_checkers::isolation::LevelScope::Plain { .. } | causet_checkers::isolation::LevelScope::Session { .. } | causet_checkers::isolation::LevelScope::Time { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::isolation::LevelScope>(); } }
pin! { fn f(a0: causet_checkers::isolation::LevelScope) { let _: &'static str = <causet_checkers::isolation::LevelScope>::suffix(a0); } }
use causet_checkers::models as _;
use causet_checkers::models::Access as _;
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Read { place: a0, value: a1, } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Write { place: a0, value: a1, } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Other { place: a0, value: a1, } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Members { 0: a0, } = x { let _: &(std::vec::Vec<causet_checkers::history::Value>) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Access) { match x { causet_checkers::models::Access::Read { .. } | causet_checkers::models::Access::Write { .. } | causet_checkers::models::Access::Other { .. } | causet_checkers::models::Access::Members { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Access>(); } }
use causet_checkers::models::AnyModel as _;
pin! { fn f<'m, This: causet_checkers::models::AnyModel>(a0: &'m This, a1: &causet_checkers::history::History, a2: &[u32], a3: &causet_checkers::budget::Stop) { let _: std::result::Result<(std::vec::Vec<u32>, causet_checkers::models::Transitions<'m>), (u32, causet_checkers::models::Unsupported)> = <This as causet_checkers::models::AnyModel>::prepare(a0, a1, a2, a3); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This, a1: &causet_checkers::history::History, a2: u32) { let _: std::result::Result<std::option::Option<std::vec::Vec<causet_checkers::models::Access>>, causet_checkers::models::Unsupported> = <This as causet_checkers::models::AnyModel>::footprint(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This, a1: &causet_checkers::history::History, a2: &[u32]) { let _: std::result::Result<std::vec::Vec<std::option::Option<std::vec::Vec<causet_checkers::models::Access>>>, (u32, causet_checkers::models::Unsupported)> = <This as causet_checkers::models::AnyModel>::footprints(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This, a1: &causet_checkers::history::History, a2: u32) { let _: std::option::Option<(causet_checkers::history::Value, bool)> = <This as causet_checkers::models::AnyModel>::moved(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This, a1: &causet_checkers::history::History, a2: u32) { let _: std::result::Result<bool, causet_checkers::models::Unsupported> = <This as causet_checkers::models::AnyModel>::only_reads(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This, a1: &causet_checkers::models::Call<'_>) { let _: std::result::Result<bool, causet_checkers::models::Unsupported> = <This as causet_checkers::models::AnyModel>::is_read(a0, a1); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This) { let _: causet_checkers::history::Value = <This as causet_checkers::models::AnyModel>::blank(a0); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: &This) { let _: &(dyn std::any::Any) = <This as causet_checkers::models::AnyModel>::as_any(a0); } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: std::boxed::Box<This>, a1: usize) { let _: std::boxed::Box<dyn causet_checkers::online::AnyStream> = <This as causet_checkers::models::AnyModel>::stream(a0, a1); } }
use causet_checkers::models::AppendLog as _;
pin! { fn f(x: &causet_checkers::models::AppendLog) { if let causet_checkers::models::AppendLog { first: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::AppendLog>(); } }
use causet_checkers::models::BadOption as _;
use causet_checkers::models::Bank as _;
pin! { fn f(x: &causet_checkers::models::Bank) { if let causet_checkers::models::Bank { balances: a0, negative: a1, } = x { let _: &(std::collections::BTreeMap<std::string::String, i128>) = a0; let _: &(bool) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Bank>(); } }
use causet_checkers::models::Call as _;
pin! { fn f<'a>(x: &causet_checkers::models::Call<'a>) { if let causet_checkers::models::Call { function: a0, input: a1, output: a2, process: a3, } = x { let _: &(&'a str) = a0; let _: &(&'a causet_checkers::history::Value) = a1; let _: &(std::option::Option<&'a causet_checkers::history::Value>) = a2; let _: &(u32) = a3; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Call<'a>>(); } }
use causet_checkers::models::CasRegister as _;
pin! { fn f(x: &causet_checkers::models::CasRegister) { if let causet_checkers::models::CasRegister { initial: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::CasRegister>(); } }
use causet_checkers::models::Consensus as _;
pin! { fn f(x: &causet_checkers::models::Consensus) { if let causet_checkers::models::Consensus { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Consensus>(); } }
use causet_checkers::models::Counter as _;
pin! { fn f(x: &causet_checkers::models::Counter) { if let causet_checkers::models::Counter { initial: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Counter>(); } }
use causet_checkers::models::Example as _;
pin! { fn f(x: &causet_checkers::models::Example) { if let causet_checkers::models::Example { history: a0, verdict: a1, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Example>(); } }
use causet_checkers::models::FencedLock as _;
pin! { fn f(x: &causet_checkers::models::FencedLock) { if let causet_checkers::models::FencedLock { last: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::FencedLock>(); } }
use causet_checkers::models::FifoQueue as _;
pin! { fn f(x: &causet_checkers::models::FifoQueue) { if let causet_checkers::models::FifoQueue { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::FifoQueue>(); } }
use causet_checkers::models::FunctionDoc as _;
pin! { fn f(x: &causet_checkers::models::FunctionDoc) { if let causet_checkers::models::FunctionDoc { name: a0, shape: a1, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::FunctionDoc>(); } }
use causet_checkers::models::Guess as _;
use causet_checkers::models::Kv as _;
pin! { fn f(x: &causet_checkers::models::Kv) { if let causet_checkers::models::Kv { initial: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Kv>(); } }
use causet_checkers::models::ListAppend as _;
pin! { fn f(x: &causet_checkers::models::ListAppend) { if let causet_checkers::models::ListAppend { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::ListAppend>(); } }
use causet_checkers::models::Model as _;
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &causet_checkers::models::Call<'_>) { let _: std::result::Result<This::Op, causet_checkers::models::Unsupported> = <This as causet_checkers::models::Model>::parse(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &causet_checkers::history::History, a2: u32) { let _: std::result::Result<This::Op, causet_checkers::models::Unsupported> = <This as causet_checkers::models::Model>::parse_recorded(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This) { let _: This::State = <This as causet_checkers::models::Model>::initial(a0); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::State, a2: &This::Op, a3: &mut std::vec::Vec<This::State>) { <This as causet_checkers::models::Model>::step(a0, a1, a2, a3); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::Op) { let _: std::option::Option<std::vec::Vec<This::State>> = <This as causet_checkers::models::Model>::after(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::Op) { let _: bool = <This as causet_checkers::models::Model>::is_pure(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::Op) { let _: std::option::Option<std::vec::Vec<causet_checkers::models::Access>> = <This as causet_checkers::models::Model>::accesses(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &[This::Op]) { let _: std::vec::Vec<std::option::Option<std::vec::Vec<causet_checkers::models::Access>>> = <This as causet_checkers::models::Model>::all_accesses(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This) { let _: causet_checkers::history::Value = <This as causet_checkers::models::Model>::unwritten(a0); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This) { let _: std::option::Option<This::State> = <This as causet_checkers::models::Model>::any_state(a0); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This) { let _: &'static str = <This as causet_checkers::models::Model>::noun(a0); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::State, a2: &This::Op) { let _: std::vec::Vec<(causet_checkers::history::Value, std::string::String)> = <This as causet_checkers::models::Model>::obstacles(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::Op) { let _: std::option::Option<(causet_checkers::history::Value, bool)> = <This as causet_checkers::models::Model>::moved(a0, a1); } }
pin! { fn f<This: causet_checkers::models::Model>(a0: &This, a1: &This::State) { let _: std::string::String = <This as causet_checkers::models::Model>::describe(a0, a1); } }
const _: () = { struct Own<T>(T); impl<This: causet_checkers::models::Model> causet_checkers::models::Model for Own<This> where Self: std::marker::Send + std::marker::Sync + 'static { type State = <This as causet_checkers::models::Model>::State; type Op = <This as causet_checkers::models::Model>::Op; fn parse(self: &Self, _: &causet_checkers::models::Call<'_>) -> std::result::Result<Self::Op, causet_checkers::models::Unsupported> { loop {} } fn initial(self: &Self) -> Self::State { loop {} } fn step(self: &Self, _: &Self::State, _: &Self::Op, _: &mut std::vec::Vec<Self::State>) { loop {} } } };
use causet_checkers::models::ModelEntry as _;
pin! { fn f(x: &causet_checkers::models::ModelEntry) { if let causet_checkers::models::ModelEntry { id: a0, summary: a1, documentation: a2, example: a3, functions: a4, options: a5, per_key: a6, family: a7, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet_checkers::models::Example) = a3; let _: &(&'static [causet_checkers::models::FunctionDoc]) = a4; let _: &(&'static [causet_checkers::models::OptionDoc]) = a5; let _: &(bool) = a6; let _: &(&'static str) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::ModelEntry>(); } }
pin! { fn f(a0: &causet_checkers::models::ModelEntry, a1: &causet_checkers::models::Options<'_>, a2: usize) { let _: std::result::Result<std::boxed::Box<dyn causet_checkers::online::AnyStream>, causet_checkers::models::BadOption> = <causet_checkers::models::ModelEntry>::stream(a0, a1, a2); } }
pin! { fn f(a0: &causet_checkers::models::ModelEntry, a1: &str) { let _: bool = <causet_checkers::models::ModelEntry>::can_refuse(a0, a1); } }
pin! { fn f(a0: &causet_checkers::models::ModelEntry, a1: &causet_checkers::models::Call<'_>) { let _: bool = <causet_checkers::models::ModelEntry>::only_reads(a0, a1); } }
use causet_checkers::models::MultiRegister as _;
pin! { fn f(x: &causet_checkers::models::MultiRegister) { if let causet_checkers::models::MultiRegister { initial: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::MultiRegister>(); } }
use causet_checkers::models::Mutex as _;
pin! { fn f(x: &causet_checkers::models::Mutex) { if let causet_checkers::models::Mutex { kind: a0, } = x { let _: &(causet_checkers::models::MutexKind) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Mutex>(); } }
use causet_checkers::models::MutexKind as _;
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Anyone { } = x { } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Owner { } = x { } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Reentrant { } = x { } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { match x { causet_checkers::models::MutexKind::Anyone { .. } | causet_checkers::models::MutexKind::Owner { .. } | causet_checkers::models::MutexKind::Reentrant { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::MutexKind>(); } }
use causet_checkers::models::OptionDoc as _;
pin! { fn f(x: &causet_checkers::models::OptionDoc) { if let causet_checkers::models::OptionDoc { name: a0, summary: a1, default: a2, guess: a3, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(std::option::Option<causet_checkers::models::Guess>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::OptionDoc>(); } }
use causet_checkers::models::Options as _;
pin! { fn f<'a>(x: &causet_checkers::models::Options<'a>) { if let causet_checkers::models::Options { 0: a0, } = x { let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a0; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Options<'a>>(); } }
pin! { fn f(a0: &causet_checkers::models::Options<'_>, a1: &str) { let _: std::option::Option<&causet_checkers::history::Value> = <causet_checkers::models::Options<'_>>::get(a0, a1); } }
pin! { fn f(a0: &causet_checkers::models::Options<'_>, a1: &str) { let _: causet_checkers::history::Value = <causet_checkers::models::Options<'_>>::value(a0, a1); } }
pin! { fn f(a0: &causet_checkers::models::Options<'_>, a1: &'static str, a2: i64) { let _: std::result::Result<i64, causet_checkers::models::BadOption> = <causet_checkers::models::Options<'_>>::int(a0, a1, a2); } }
use causet_checkers::models::PriorityQueue as _;
pin! { fn f(x: &causet_checkers::models::PriorityQueue) { if let causet_checkers::models::PriorityQueue { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::PriorityQueue>(); } }
use causet_checkers::models::Register as _;
pin! { fn f(x: &causet_checkers::models::Register) { if let causet_checkers::models::Register { initial: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Register>(); } }
use causet_checkers::models::Semaphore as _;
pin! { fn f(x: &causet_checkers::models::Semaphore) { if let causet_checkers::models::Semaphore { permits: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Semaphore>(); } }
use causet_checkers::models::Set as _;
pin! { fn f(x: &causet_checkers::models::Set) { if let causet_checkers::models::Set { grow_only: a0, } = x { let _: &(bool) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Set>(); } }
use causet_checkers::models::Stack as _;
pin! { fn f(x: &causet_checkers::models::Stack) { if let causet_checkers::models::Stack { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Stack>(); } }
use causet_checkers::models::Transitions as _;
pin! { fn f<'m>(x: &causet_checkers::models::Transitions<'m>) { if let causet_checkers::models::Transitions { .. } = x { } } }
pin! { fn f<'m>() { fn has<T: ?Sized + std::marker::Send + std::marker::Unpin>() {} has::<causet_checkers::models::Transitions<'m>>(); } }
use causet_checkers::models::UniqueIds as _;
pin! { fn f(x: &causet_checkers::models::UniqueIds) { if let causet_checkers::models::UniqueIds { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::UniqueIds>(); } }
use causet_checkers::models::Unsupported as _;
pin! { fn f(x: &causet_checkers::models::Unsupported) { if let causet_checkers::models::Unsupported { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::Unsupported>(); } }
use causet_checkers::models::WordCount as _;
pin! { fn f(x: &causet_checkers::models::WordCount) { if let causet_checkers::models::WordCount { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet_checkers::models::Model + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::models::WordCount>(); } }
use causet_checkers::models::all as _;
pin! { fn f() -> &'static [&'static causet_checkers::models::ModelEntry] { causet_checkers::models::all() } }
use causet_checkers::models::find as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet_checkers::models::ModelEntry> { causet_checkers::models::find(a0) } }
use causet_checkers::no_such as _;
pin! { fn f<'a>(a0: &str, a1: &str, a2: impl std::iter::IntoIterator<Item = &'a str>) -> std::string::String { causet_checkers::no_such(a0, a1, a2) } }
use causet_checkers::online as _;
use causet_checkers::online::AnyStream as _;
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &mut This, a1: u32, a2: &str, a3: causet_checkers::history::Value) { let _: causet_checkers::online::Ticket = <This as causet_checkers::online::AnyStream>::call(a0, a1, a2, a3); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &mut This, a1: causet_checkers::online::Ticket, a2: &causet_checkers::history::Value) { let _: std::result::Result<(), causet_checkers::models::Unsupported> = <This as causet_checkers::online::AnyStream>::ok(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &mut This, a1: causet_checkers::online::Ticket) { let _: std::result::Result<(), causet_checkers::models::Unsupported> = <This as causet_checkers::online::AnyStream>::crash(a0, a1); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &mut This, a1: causet_checkers::online::Ticket) { <This as causet_checkers::online::AnyStream>::fail(a0, a1); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &mut This) { <This as causet_checkers::online::AnyStream>::forget(a0); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &This) { let _: causet_checkers::online::Settled = <This as causet_checkers::online::AnyStream>::settled(a0); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &This) { let _: &'static str = <This as causet_checkers::online::AnyStream>::noun(a0); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &This) { let _: u64 = <This as causet_checkers::online::AnyStream>::skipped(a0); } }
pin! { fn f<This: causet_checkers::online::AnyStream>(a0: &This) { let _: usize = <This as causet_checkers::online::AnyStream>::size(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet_checkers::online::AnyStream> causet_checkers::online::AnyStream for Own<This> where Self: std::marker::Send { fn call(self: &mut Self, _: u32, _: &str, _: causet_checkers::history::Value) -> causet_checkers::online::Ticket { loop {} } fn ok(self: &mut Self, _: causet_checkers::online::Ticket, _: &causet_checkers::history::Value) -> std::result::Result<(), causet_checkers::models::Unsupported> { loop {} } fn crash(self: &mut Self, _: causet_checkers::online::Ticket) -> std::result::Result<(), causet_checkers::models::Unsupported> { loop {} } fn fail(self: &mut Self, _: causet_checkers::online::Ticket) { loop {} } fn forget(self: &mut Self) { loop {} } fn settled(self: &Self) -> causet_checkers::online::Settled { loop {} } fn noun(self: &Self) -> &'static str { loop {} } fn skipped(self: &Self) -> u64 { loop {} } fn size(self: &Self) -> usize { loop {} } } };
use causet_checkers::online::Monitor as _;
pin! { fn f<R: causet_checkers::online::Reporter>(x: &causet_checkers::online::Monitor<R>) { if let causet_checkers::online::Monitor { .. } = x { } } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: std::option::Option<&[causet_checkers::history::Value]>, a2: i64, a3: std::time::Duration) { <causet_checkers::online::Monitor<R>>::doubt(a0, a1, a2, a3); } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: std::time::Duration) { <causet_checkers::online::Monitor<R>>::miss(a0, a1); } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: R, a1: std::option::Option<&'static causet_checkers::models::ModelEntry>, a2: &[(std::string::String, causet_checkers::history::Value)], a3: &[std::string::String], a4: std::time::Duration) -> causet_checkers::online::Monitor<R> { <causet_checkers::online::Monitor<R>>::new(a0, a1, a2, a3, a4) } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: &causet_checkers::history::History, a2: impl std::ops::Fn(u64) -> u64, a3: std::time::Duration) { <causet_checkers::online::Monitor<R>>::add(a0, a1, a2, a3); } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: &causet_checkers::history::Value, a2: std::time::Duration) { <causet_checkers::online::Monitor<R>>::may_expire(a0, a1, a2); } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: &causet_checkers::history::Value, a2: &str, a3: &str, a4: bool) { <causet_checkers::online::Monitor<R>>::used_at(a0, a1, a2, a3, a4); } }
pin! { fn f<R: causet_checkers::online::Reporter>(a0: &mut causet_checkers::online::Monitor<R>, a1: std::time::Duration) { let _: (std::vec::Vec<causet_checkers::online::MonitorEvent<R::Report>>, causet_checkers::online::MonitorCounts) = <causet_checkers::online::Monitor<R>>::judge(a0, a1); } }
use causet_checkers::online::MonitorCounts as _;
pin! { fn f(x: &causet_checkers::online::MonitorCounts) { if let causet_checkers::online::MonitorCounts { accepted: a0, unchecked: a1, late: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::online::MonitorCounts>(); } }
use causet_checkers::online::MonitorEvent as _;
pin! { fn f<R>(x: &causet_checkers::online::MonitorEvent<R>) { if let causet_checkers::online::MonitorEvent::Report { 0: a0, } = x { let _: &(R) = a0; } } }
pin! { fn f<R>(x: &causet_checkers::online::MonitorEvent<R>) { if let causet_checkers::online::MonitorEvent::Unchecked { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f<R>(x: &causet_checkers::online::MonitorEvent<R>) { if let causet_checkers::online::MonitorEvent::Error { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
use causet_checkers::online::Reporter as _;
pin! { fn f<This: causet_checkers::online::Reporter>(a0: &This, a1: &causet_checkers::history::Value, a2: causet_checkers::history::History) { let _: std::result::Result<This::Report, std::string::String> = <This as causet_checkers::online::Reporter>::check(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::online::Reporter>(a0: &This, a1: &causet_checkers::history::Value, a2: &'static str, a3: &causet_checkers::history::History, a4: &causet_checkers::verdict::Verdict) { let _: This::Report = <This as causet_checkers::online::Reporter>::report(a0, a1, a2, a3, a4); } }
pin! { fn f<This: causet_checkers::online::Reporter>(a0: &This, a1: &This::Report) { let _: std::option::Option<(&'static causet_checkers::models::ModelEntry, i64, This::Report)> = <This as causet_checkers::online::Reporter>::retraction(a0, a1); } }
const _: () = { struct Own<T>(T); impl<This: causet_checkers::online::Reporter> causet_checkers::online::Reporter for Own<This> where Self:  { type Report = <This as causet_checkers::online::Reporter>::Report; fn check(self: &Self, _: &causet_checkers::history::Value, _: causet_checkers::history::History) -> std::result::Result<Self::Report, std::string::String> { loop {} } fn report(self: &Self, _: &causet_checkers::history::Value, _: &'static str, _: &causet_checkers::history::History, _: &causet_checkers::verdict::Verdict) -> Self::Report { loop {} } fn retraction(self: &Self, _: &Self::Report) -> std::option::Option<(&'static causet_checkers::models::ModelEntry, i64, Self::Report)> { loop {} } } };
use causet_checkers::online::Settled as _;
pin! { fn f(x: &causet_checkers::online::Settled) { if let causet_checkers::online::Settled::Holds { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet_checkers::online::Settled) { if let causet_checkers::online::Settled::Violated { 0: a0, 1: a1, } = x { let _: &(causet_checkers::online::Ticket) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet_checkers::online::Settled) { match x { causet_checkers::online::Settled::Holds { .. } | causet_checkers::online::Settled::Violated { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::online::Settled>(); } }
use causet_checkers::online::Stream as _;
pin! { fn f<M: causet_checkers::models::Model>(x: &causet_checkers::online::Stream<M>) { if let causet_checkers::online::Stream { .. } = x { } } }
pin! { fn f<M: causet_checkers::models::Model>(a0: M) -> causet_checkers::online::Stream<M> { <causet_checkers::online::Stream<M>>::new(a0) } }
pin! { fn f<M: causet_checkers::models::Model>(a0: M, a1: usize) -> causet_checkers::online::Stream<M> { <causet_checkers::online::Stream<M>>::from_unknown(a0, a1) } }
pin! { fn f<M: causet_checkers::models::Model>(a0: &causet_checkers::online::Stream<M>) { let _: usize = <causet_checkers::online::Stream<M>>::width(a0); } }
pin! { fn f<M: causet_checkers::models::Model>(a0: causet_checkers::online::Stream<M>) { let _: std::result::Result<causet_checkers::online::Settled, causet_checkers::models::Unsupported> = <causet_checkers::online::Stream<M>>::finish(a0); } }
use causet_checkers::online::Ticket as _;
use causet_checkers::prepare as _;
pin! { fn f<'a>(a0: &'a causet_checkers::history::History, a1: &'a causet_checkers::Query<'a>) -> std::result::Result<causet_checkers::Prepared<'a>, causet_checkers::QueryError> { causet_checkers::prepare(a0, a1) } }
use causet_checkers::properties as _;
use causet_checkers::properties::PropertyEntry as _;
pin! { fn f(x: &causet_checkers::properties::PropertyEntry) { if let causet_checkers::properties::PropertyEntry { id: a0, summary: a1, documentation: a2, time: a3, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet_checkers::properties::TimeUse) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::properties::PropertyEntry>(); } }
use causet_checkers::properties::Standing as _;
pin! { fn f(x: &causet_checkers::properties::Standing) { if let causet_checkers::properties::Standing { level: a0, holds: a1, outcome: a2, is_limit: a3, weaker: a4, } = x { let _: &(&'static str) = a0; let _: &(std::option::Option<bool>) = a1; let _: &(std::option::Option<causet_checkers::Outcome>) = a2; let _: &(bool) = a3; let _: &(std::vec::Vec<&'static str>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::properties::Standing>(); } }
use causet_checkers::properties::TimeUse as _;
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::None { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::Order { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::Duration { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { match x { causet_checkers::properties::TimeUse::None { .. } | causet_checkers::properties::TimeUse::Order { .. } | causet_checkers::properties::TimeUse::Duration { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::properties::TimeUse>(); } }
use causet_checkers::properties::all as _;
pin! { fn f() -> &'static [&'static causet_checkers::properties::PropertyEntry] { causet_checkers::properties::all() } }
use causet_checkers::properties::find as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet_checkers::properties::PropertyEntry> { causet_checkers::properties::find(a0) } }
use causet_checkers::properties::implies as _;
pin! { fn f(a0: &str, a1: &str) -> bool { causet_checkers::properties::implies(a0, a1) } }
use causet_checkers::properties::linearizability as _;
use causet_checkers::properties::linearizability::Engine as _;
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Auto { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Reference { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::DepthFirst { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Frontier { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Impatient { } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { match x { causet_checkers::properties::linearizability::Engine::Auto { .. } | causet_checkers::properties::linearizability::Engine::Reference { .. } | causet_checkers::properties::linearizability::Engine::DepthFirst { .. } | causet_checkers::properties::linearizability::Engine::Frontier { .. } | causet_checkers::properties::linearizability::Engine::Impatient { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::properties::linearizability::Engine>(); } }
use causet_checkers::properties::linearizability::decide_with as _;
pin! { fn f(a0: &(dyn causet_checkers::models::AnyModel), a1: &causet_checkers::history::History, a2: &causet_checkers::history::Value, a3: &[u32], a4: causet_checkers::properties::linearizability::Engine, a5: &causet_checkers::budget::Budget) -> causet_checkers::verdict::Verdict { causet_checkers::properties::linearizability::decide_with(a0, a1, a2, a3, a4, a5) } }
use causet_checkers::properties::linearizability::refused as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: u32, a2: bool, a3: &str) -> causet_checkers::verdict::Because { causet_checkers::properties::linearizability::refused(a0, a1, a2, a3) } }
use causet_checkers::properties::linearizability::verify as _;
pin! { fn f<M: causet_checkers::models::Model>(a0: &M, a1: &causet_checkers::history::History, a2: &[u32], a3: &[u32]) -> std::result::Result<(), std::string::String> { causet_checkers::properties::linearizability::verify::<M>(a0, a1, a2, a3) } }
use causet_checkers::properties::overall as _;
pin! { fn f(a0: &[causet_checkers::properties::Standing]) -> causet_checkers::verdict::Verdict { causet_checkers::properties::overall(a0) } }
use causet_checkers::recorder as _;
use causet_checkers::recorder::HistoryRecorder as _;
pin! { fn f(x: &causet_checkers::recorder::HistoryRecorder) { if let causet_checkers::recorder::HistoryRecorder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::recorder::HistoryRecorder>(); } }
pin! { fn f() -> causet_checkers::recorder::HistoryRecorder { <causet_checkers::recorder::HistoryRecorder>::new() } }
pin! { fn f(a0: &causet_checkers::recorder::HistoryRecorder, a1: impl std::fmt::Display) { let _: causet_checkers::recorder::RecordingClient = <causet_checkers::recorder::HistoryRecorder>::client(a0, a1); } }
pin! { fn f(a0: &causet_checkers::recorder::HistoryRecorder) { let _: causet_checkers::history::History = <causet_checkers::recorder::HistoryRecorder>::history(a0); } }
pin! { fn f(a0: &causet_checkers::recorder::HistoryRecorder, a1: &str, a2: &str) { <causet_checkers::recorder::HistoryRecorder>::assert_holds(a0, a1, a2); } }
pin! { fn f(a0: &causet_checkers::recorder::HistoryRecorder, a1: &causet_checkers::Query<'_>) { <causet_checkers::recorder::HistoryRecorder>::assert_query(a0, a1); } }
use causet_checkers::recorder::OpenCall as _;
pin! { fn f(x: &causet_checkers::recorder::OpenCall) { if let causet_checkers::recorder::OpenCall { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::recorder::OpenCall>(); } }
pin! { fn f(a0: causet_checkers::recorder::OpenCall, a1: impl causet_checkers::recorder::ToValue) { <causet_checkers::recorder::OpenCall>::ok(a0, a1); } }
pin! { fn f(a0: causet_checkers::recorder::OpenCall) { <causet_checkers::recorder::OpenCall>::fail(a0); } }
pin! { fn f(a0: causet_checkers::recorder::OpenCall) { <causet_checkers::recorder::OpenCall>::unknown(a0); } }
use causet_checkers::recorder::RecordingClient as _;
pin! { fn f(x: &causet_checkers::recorder::RecordingClient) { if let causet_checkers::recorder::RecordingClient { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::recorder::RecordingClient>(); } }
pin! { fn f(a0: &causet_checkers::recorder::RecordingClient, a1: &'static str, a2: impl causet_checkers::recorder::ToValue, a3: impl causet_checkers::recorder::ToValue) { let _: causet_checkers::recorder::OpenCall = <causet_checkers::recorder::RecordingClient>::invoke(a0, a1, a2, a3); } }
use causet_checkers::recorder::ToValue as _;
pin! { fn f<This: causet_checkers::recorder::ToValue>(a0: &This) { let _: causet_checkers::history::Value = <This as causet_checkers::recorder::ToValue>::to_value(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet_checkers::recorder::ToValue> causet_checkers::recorder::ToValue for Own<This> where Self:  { fn to_value(self: &Self) -> causet_checkers::history::Value { loop {} } } };
use causet_checkers::suggest as _;
pin! { fn f<'a>(a0: &str, a1: impl std::iter::IntoIterator<Item = &'a str>) -> std::string::String { causet_checkers::suggest(a0, a1) } }
use causet_checkers::verdict as _;
use causet_checkers::verdict::Because as _;
pin! { fn f(x: &causet_checkers::verdict::Because) { if let causet_checkers::verdict::Because { kind: a0, from: a1, to: a2, text: a3, } = x { let _: &(&'static str) = a0; let _: &(u32) = a1; let _: &(std::option::Option<u32>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Because>(); } }
use causet_checkers::verdict::Cause as _;
pin! { fn f(x: &causet_checkers::verdict::Cause) { if let causet_checkers::verdict::Cause { kind: a0, detail: a1, } = x { let _: &(causet_checkers::verdict::CauseKind) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Cause>(); } }
use causet_checkers::verdict::CauseKind as _;
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Timeout { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Memory { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Steps { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Cancelled { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Unsupported { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::MissingData { } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { match x { causet_checkers::verdict::CauseKind::Timeout { .. } | causet_checkers::verdict::CauseKind::Memory { .. } | causet_checkers::verdict::CauseKind::Steps { .. } | causet_checkers::verdict::CauseKind::Cancelled { .. } | causet_checkers::verdict::CauseKind::Unsupported { .. } | causet_checkers::verdict::CauseKind::MissingData { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::CauseKind>(); } }
pin! { fn f(a0: causet_checkers::verdict::CauseKind) { let _: &'static str = <causet_checkers::verdict::CauseKind>::id(a0); } }
use causet_checkers::verdict::Counterexample as _;
pin! { fn f(x: &causet_checkers::verdict::Counterexample) { if let causet_checkers::verdict::Counterexample { partition: a0, operations: a1, minimal: a2, failed_at: a3, states: a4, because: a5, engine: a6, } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(std::vec::Vec<u32>) = a1; let _: &(bool) = a2; let _: &(std::option::Option<u32>) = a3; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(std::vec::Vec<causet_checkers::verdict::Because>) = a5; let _: &(&'static str) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Counterexample>(); } }
use causet_checkers::verdict::Measure as _;
pin! { fn f(x: &causet_checkers::verdict::Measure) { if let causet_checkers::verdict::Measure { name: a0, value: a1, unit: a2, } = x { let _: &(&'static str) = a0; let _: &(i64) = a1; let _: &(&'static str) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Measure>(); } }
use causet_checkers::verdict::Outcome as _;
use causet_checkers::verdict::Verdict as _;
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Holds { 0: a0, } = x { let _: &(causet_checkers::verdict::Witness) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Violated { 0: a0, } = x { let _: &(std::vec::Vec<causet_checkers::verdict::Counterexample>) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Unknown { 0: a0, } = x { let _: &(causet_checkers::verdict::Cause) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { match x { causet_checkers::verdict::Verdict::Holds { .. } | causet_checkers::verdict::Verdict::Violated { .. } | causet_checkers::verdict::Verdict::Unknown { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Verdict>(); } }
pin! { fn f(a0: causet_checkers::verdict::Verdict, a1: causet_checkers::verdict::Verdict) { let _: causet_checkers::verdict::Verdict = <causet_checkers::verdict::Verdict>::and(a0, a1); } }
pin! { fn f(a0: &causet_checkers::verdict::Verdict) { let _: &'static str = <causet_checkers::verdict::Verdict>::id(a0); } }
use causet_checkers::verdict::Witness as _;
pin! { fn f(x: &causet_checkers::verdict::Witness) { if let causet_checkers::verdict::Witness { order: a0, engine: a1, measures: a2, } = x { let _: &(std::vec::Vec<u32>) = a0; let _: &(&'static str) = a1; let _: &(std::vec::Vec<causet_checkers::verdict::Measure>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet_checkers::verdict::Witness>(); } }
use causet_checkers::verdict::case_depths as _;
pin! { fn f<'k>(a0: impl std::iter::IntoIterator<Item = &'k str>) { causet_checkers::verdict::case_depths(a0); } }
use causet::algorithms as _;
use causet::algorithms::ALL as _;
pin! { fn f() { let _ = &causet::algorithms::ALL; } }
use causet::algorithms::ResolvingKv as _;
pin! { fn f(x: &causet::algorithms::ResolvingKv) { if let causet::algorithms::ResolvingKv { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet::node::System + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::algorithms::ResolvingKv>(); } }
pin! { fn f(a0: impl std::ops::Fn(&str, &[causet::algorithms::common::Datum]) -> causet::algorithms::common::Datum + std::marker::Send + std::marker::Sync + 'static) -> causet::algorithms::ResolvingKv { <causet::algorithms::ResolvingKv>::new(a0) } }
use causet::algorithms::by_id as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static (dyn causet::node::System)> { causet::algorithms::by_id(a0) } }
use causet::algorithms::common as _;
use causet::algorithms::common::APPEND as _;
pin! { fn f() { let _ = &causet::algorithms::common::APPEND; } }
use causet::algorithms::common::AUDITS as _;
pin! { fn f() { let _ = &causet::algorithms::common::AUDITS; } }
use causet::algorithms::common::Agreement as _;
pin! { fn f(x: &causet::algorithms::common::Agreement) { if let causet::algorithms::common::Agreement { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Agreement>(); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Agreement, a1: causet::node::NodeId, a2: &causet::algorithms::common::Log<P>, a3: std::option::Option<causet::algorithms::common::Index>) { <causet::algorithms::common::Agreement>::store::<P>(a0, a1, a2, a3); } }
pin! { fn f(a0: &causet::algorithms::common::Agreement, a1: causet::algorithms::common::Index, a2: causet::algorithms::common::Term) { let _: &std::collections::BTreeSet<causet::node::NodeId> = <causet::algorithms::common::Agreement>::holders(a0, a1, a2); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Agreement, a1: causet::node::NodeId, a2: &causet::algorithms::common::Log<P>, a3: causet::algorithms::common::Index, a4: causet::algorithms::common::Term) { let _: std::result::Result<bool, (causet::algorithms::common::Index, causet::algorithms::common::Term, causet::algorithms::common::Term)> = <causet::algorithms::common::Agreement>::commit::<P>(a0, a1, a2, a3, a4); } }
pin! { fn f(a0: &causet::algorithms::common::Agreement) { let _: causet::algorithms::common::Index = <causet::algorithms::common::Agreement>::committed(a0); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Agreement, a1: &causet::algorithms::common::Log<P>, a2: causet::algorithms::common::Term) { let _: std::option::Option<(causet::algorithms::common::Index, causet::algorithms::common::Term, std::option::Option<causet::algorithms::common::Term>)> = <causet::algorithms::common::Agreement>::lacking::<P>(a0, a1, a2); } }
use causet::algorithms::common::Applied as _;
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Now { 0: a0, } = x { let _: &(A) = a0; } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Before { 0: a0, } = x { let _: &(A) = a0; } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Stale { } = x { } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { match x { causet::algorithms::common::Applied::Now { .. } | causet::algorithms::common::Applied::Before { .. } | causet::algorithms::common::Applied::Stale { .. } => {} } } }
use causet::algorithms::common::Ask as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Ask<S>) { if let causet::algorithms::common::Ask { sequence: a0, request: a1, } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::Request<S>) = a1; } } }
use causet::algorithms::common::Balances as _;
use causet::algorithms::common::Ballot as _;
pin! { fn f(x: &causet::algorithms::common::Ballot) { if let causet::algorithms::common::Ballot { round: a0, proposer: a1, } = x { let _: &(u64) = a0; let _: &(u16) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Ballot>(); } }
use causet::algorithms::common::BankAudit as _;
pin! { fn f<S>(x: &causet::algorithms::common::BankAudit<S>) { if let causet::algorithms::common::BankAudit { .. } = x { } } }
pin! { fn f<S>() { let _ = &<causet::algorithms::common::BankAudit<S>>::ALL; } }
pin! { fn f<S>(a0: fn(&S) -> (&causet::algorithms::common::Books, &causet::algorithms::common::BankStep)) -> causet::algorithms::common::BankAudit<S> { <causet::algorithms::common::BankAudit<S>>::new(a0) } }
use causet::algorithms::common::BankClient as _;
pin! { fn f<M, R>(x: &causet::algorithms::common::BankClient<M, R>) { if let causet::algorithms::common::BankClient { .. } = x { } } }
pin! { fn f<M: causet::algorithms::common::BankMessage, R: serde::ser::Serialize + serde::de::DeserializeOwned + std::clone::Clone + std::fmt::Debug + std::marker::Send + 'static>(a0: &causet::node::Setup) -> causet::algorithms::common::BankClient<M, R> { <causet::algorithms::common::BankClient<M, R>>::new(a0) } }
use causet::algorithms::common::BankMessage as _;
pin! { fn f<This: causet::algorithms::common::BankMessage>(a0: causet::algorithms::common::BankRequest) -> This { <This as causet::algorithms::common::BankMessage>::request(a0) } }
pin! { fn f<This: causet::algorithms::common::BankMessage>(a0: This) { let _: std::option::Option<causet::algorithms::common::BankReply> = <This as causet::algorithms::common::BankMessage>::into_reply(a0); } }
pin! { fn f<This: causet::algorithms::common::BankMessage>(a0: &This) { let _: &'static str = <This as causet::algorithms::common::BankMessage>::name(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet::algorithms::common::BankMessage> causet::algorithms::common::BankMessage for Own<This> where Self: serde::ser::Serialize + serde::de::DeserializeOwned + std::clone::Clone + std::fmt::Debug + std::marker::Send + 'static { fn request(_: causet::algorithms::common::BankRequest) -> Self { loop {} } fn into_reply(self: Self) -> std::option::Option<causet::algorithms::common::BankReply> { loop {} } fn name(self: &Self) -> &'static str { loop {} } } };
use causet::algorithms::common::BankOrder as _;
pin! { fn f(x: &causet::algorithms::common::BankOrder) { if let causet::algorithms::common::BankOrder::Transfer { from: a0, to: a1, amount: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(i64) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::BankOrder) { if let causet::algorithms::common::BankOrder::Read { } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankOrder) { match x { causet::algorithms::common::BankOrder::Transfer { .. } | causet::algorithms::common::BankOrder::Read { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankOrder>(); } }
pin! { fn f(a0: &causet::algorithms::common::BankOrder) { let _: &'static str = <causet::algorithms::common::BankOrder>::name(a0); } }
pin! { fn f(a0: &causet::algorithms::common::BankOrder, a1: u16) { let _: std::collections::BTreeMap<causet::node::NodeId, causet::algorithms::common::BankPart> = <causet::algorithms::common::BankOrder>::parts(a0, a1); } }
use causet::algorithms::common::BankPart as _;
pin! { fn f(x: &causet::algorithms::common::BankPart) { if let causet::algorithms::common::BankPart::Read { } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankPart) { if let causet::algorithms::common::BankPart::Add { 0: a0, } = x { let _: &(causet::algorithms::common::Balances) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankPart) { match x { causet::algorithms::common::BankPart::Read { .. } | causet::algorithms::common::BankPart::Add { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankPart>(); } }
pin! { fn f(a0: &causet::algorithms::common::BankPart, a1: &causet::algorithms::common::BankPart) { let _: bool = <causet::algorithms::common::BankPart>::excludes(a0, a1); } }
use causet::algorithms::common::BankRecord as _;
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Reserved { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Prepared { 0: a0, 1: a1, } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(causet::algorithms::common::Prepared) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Finished { 0: a0, 1: a1, } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(bool) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Committed { 0: a0, 1: a1, 2: a2, } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; let _: &((causet::node::NodeId, u64)) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Ended { 0: a0, } = x { let _: &(causet::algorithms::common::TransactionId) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Checkpoint { 0: a0, } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { match x { causet::algorithms::common::BankRecord::Reserved { .. } | causet::algorithms::common::BankRecord::Prepared { .. } | causet::algorithms::common::BankRecord::Finished { .. } | causet::algorithms::common::BankRecord::Committed { .. } | causet::algorithms::common::BankRecord::Ended { .. } | causet::algorithms::common::BankRecord::Checkpoint { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankRecord>(); } }
use causet::algorithms::common::BankReply as _;
pin! { fn f(x: &causet::algorithms::common::BankReply) { if let causet::algorithms::common::BankReply { number: a0, done: a1, } = x { let _: &(u64) = a0; let _: &(std::option::Option<causet::algorithms::common::Balances>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankReply>(); } }
use causet::algorithms::common::BankRequest as _;
pin! { fn f(x: &causet::algorithms::common::BankRequest) { if let causet::algorithms::common::BankRequest { number: a0, order: a1, } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::BankOrder) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankRequest>(); } }
use causet::algorithms::common::BankStep as _;
pin! { fn f(x: &causet::algorithms::common::BankStep) { if let causet::algorithms::common::BankStep { prepared: a0, finished: a1, unknown: a2, } = x { let _: &(std::option::Option<causet::algorithms::common::TransactionId>) = a0; let _: &(std::option::Option<(causet::algorithms::common::TransactionId, bool, std::option::Option<causet::algorithms::common::Prepared>)>) = a1; let _: &(std::option::Option<causet::algorithms::common::TransactionId>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::BankStep>(); } }
use causet::algorithms::common::Books as _;
pin! { fn f(x: &causet::algorithms::common::Books) { if let causet::algorithms::common::Books { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Books>(); } }
pin! { fn f(a0: &causet::node::Setup, a1: &causet::node::SystemInfo) -> causet::algorithms::common::Books { <causet::algorithms::common::Books>::new(a0, a1) } }
pin! { fn f(a0: &mut causet::algorithms::common::Books, a1: std::vec::Vec<causet::algorithms::common::BankRecord>) { <causet::algorithms::common::Books>::recover(a0, a1); } }
pin! { fn f<M>(a0: &mut causet::algorithms::common::Books, a1: causet::algorithms::common::BankRecord, a2: &mut causet::node::Effects<'_, M, causet::algorithms::common::BankRecord>) { let _: causet::node::Barrier = <causet::algorithms::common::Books>::write::<M>(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::algorithms::common::Books, a1: causet::algorithms::common::BankRecord) { <causet::algorithms::common::Books>::pretend(a0, a1); } }
pin! { fn f<M>(a0: &mut causet::algorithms::common::Books, a1: &mut causet::node::Effects<'_, M, causet::algorithms::common::BankRecord>) { let _: (causet::algorithms::common::TransactionId, causet::node::Barrier) = <causet::algorithms::common::Books>::begin::<M>(a0, a1); } }
pin! { fn f(a0: &causet::algorithms::common::Books) { let _: &causet::algorithms::common::Ledger = <causet::algorithms::common::Books>::ledger(a0); } }
pin! { fn f(a0: &causet::algorithms::common::Books) { let _: &std::collections::BTreeMap<causet::algorithms::common::TransactionId, std::collections::BTreeSet<causet::node::NodeId>> = <causet::algorithms::common::Books>::committed(a0); } }
pin! { fn f(a0: &causet::algorithms::common::Books, a1: causet::node::NodeId) { let _: u64 = <causet::algorithms::common::Books>::last_request(a0, a1); } }
pin! { fn f<M>(a0: &mut causet::algorithms::common::Books, a1: causet::node::NodeId, a2: causet::algorithms::common::TransactionId, a3: bool, a4: &mut causet::node::Effects<'_, M, causet::algorithms::common::BankRecord>) { let _: bool = <causet::algorithms::common::Books>::acknowledge::<M>(a0, a1, a2, a3, a4); } }
pin! { fn f(a0: &causet::algorithms::common::Books, a1: std::option::Option<causet::algorithms::common::TransactionId>) { let _: u64 = <causet::algorithms::common::Books>::ended(a0, a1); } }
pin! { fn f(a0: &mut causet::algorithms::common::Books, a1: causet::node::NodeId, a2: u64) { <causet::algorithms::common::Books>::forget(a0, a1, a2); } }
use causet::algorithms::common::CHECKPOINT_AFTER as _;
pin! { fn f() { let _ = &causet::algorithms::common::CHECKPOINT_AFTER; } }
use causet::algorithms::common::CLOCK_RATIO as _;
pin! { fn f() { let _ = &causet::algorithms::common::CLOCK_RATIO; } }
use causet::algorithms::common::Channel as _;
pin! { fn f<P>(x: &causet::algorithms::common::Channel<P>) { if let causet::algorithms::common::Channel { .. } = x { } } }
pin! { fn f<P: std::clone::Clone>(a0: u64, a1: u64) -> causet::algorithms::common::Channel<P> { <causet::algorithms::common::Channel<P>>::new(a0, a1) } }
pin! { fn f<P: std::clone::Clone>(a0: &causet::algorithms::common::Channel<P>) { let _: u64 = <causet::algorithms::common::Channel<P>>::connection(a0); } }
pin! { fn f<P: std::clone::Clone>(a0: &causet::algorithms::common::Channel<P>) { let _: u64 = <causet::algorithms::common::Channel<P>>::heard(a0); } }
pin! { fn f<P: std::clone::Clone>(a0: &mut causet::algorithms::common::Channel<P>, a1: P, a2: causet::node::Barrier) { let _: causet::algorithms::common::ChannelPiece<P> = <causet::algorithms::common::Channel<P>>::put(a0, a1, a2); } }
pin! { fn f<P: std::clone::Clone>(a0: &mut causet::algorithms::common::Channel<P>, a1: causet::algorithms::common::ChannelPiece<P>, a2: u64) { let _: std::vec::Vec<P> = <causet::algorithms::common::Channel<P>>::take(a0, a1, a2); } }
pin! { fn f<P: std::clone::Clone>(a0: &mut causet::algorithms::common::Channel<P>, a1: causet::node::Barrier) { let _: std::vec::Vec<causet::algorithms::common::ChannelPiece<P>> = <causet::algorithms::common::Channel<P>>::repeat(a0, a1); } }
use causet::algorithms::common::ChannelPiece as _;
pin! { fn f<P>(x: &causet::algorithms::common::ChannelPiece<P>) { if let causet::algorithms::common::ChannelPiece { connection: a0, number: a1, received: a2, packet: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::option::Option<P>) = a3; } } }
use causet::algorithms::common::ClientMessage as _;
pin! { fn f<This: causet::algorithms::common::ClientMessage>(a0: causet::algorithms::common::Ask<This::Machine>, a1: u64) -> This { <This as causet::algorithms::common::ClientMessage>::ask(a0, a1) } }
pin! { fn f<This: causet::algorithms::common::ClientMessage>(a0: causet::algorithms::common::Reply<This::Machine>) -> This { <This as causet::algorithms::common::ClientMessage>::reply(a0) } }
pin! { fn f<This: causet::algorithms::common::ClientMessage>(a0: This) { let _: std::option::Option<(causet::algorithms::common::Reply<This::Machine>, u64)> = <This as causet::algorithms::common::ClientMessage>::into_reply(a0); } }
pin! { fn f<This: causet::algorithms::common::ClientMessage>(a0: &This) { let _: &'static str = <This as causet::algorithms::common::ClientMessage>::name(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet::algorithms::common::ClientMessage> causet::algorithms::common::ClientMessage for Own<This> where Self: serde::ser::Serialize + serde::de::DeserializeOwned + std::clone::Clone + std::fmt::Debug + std::marker::Send + 'static { type Machine = <This as causet::algorithms::common::ClientMessage>::Machine; fn ask(_: causet::algorithms::common::Ask<Self::Machine>, _: u64) -> Self { loop {} } fn reply(_: causet::algorithms::common::Reply<Self::Machine>) -> Self { loop {} } fn into_reply(self: Self) -> std::option::Option<(causet::algorithms::common::Reply<Self::Machine>, u64)> { loop {} } fn name(self: &Self) -> &'static str { loop {} } } };
use causet::algorithms::common::Command as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Command<S>) { if let causet::algorithms::common::Command { client: a0, sequence: a1, change: a2, } = x { let _: &(u16) = a0; let _: &(u64) = a1; let _: &(S::Command) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::common::Command<S>) { let _: usize = <causet::algorithms::common::Command<S>>::size(a0); } }
use causet::algorithms::common::Datum as _;
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Nil { } = x { } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Bool { 0: a0, } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Int { 0: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Text { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { match x { causet::algorithms::common::Datum::Nil { .. } | causet::algorithms::common::Datum::Bool { .. } | causet::algorithms::common::Datum::Int { .. } | causet::algorithms::common::Datum::Text { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Datum>(); } }
pin! { fn f(a0: &causet::algorithms::common::Datum) { let _: causet_checkers::history::Value = <causet::algorithms::common::Datum>::to_value(a0); } }
pin! { fn f(a0: &causet_checkers::history::Value) -> causet::algorithms::common::Datum { <causet::algorithms::common::Datum>::of(a0) } }
pin! { fn f(a0: &causet_checkers::history::Value) -> std::option::Option<causet::algorithms::common::Datum> { <causet::algorithms::common::Datum>::exactly(a0) } }
use causet::algorithms::common::Entry as _;
use causet::algorithms::common::ExactlyOnce as _;
pin! { fn f(x: &causet::algorithms::common::ExactlyOnce) { if let causet::algorithms::common::ExactlyOnce { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::ExactlyOnce>(); } }
pin! { fn f() { let _ = &<causet::algorithms::common::ExactlyOnce>::ENTRY; } }
pin! { fn f(a0: &mut causet::algorithms::common::ExactlyOnce, a1: &[causet::algorithms::common::Executed]) { let _: std::result::Result<(), causet::node::Broken> = <causet::algorithms::common::ExactlyOnce>::check(a0, a1); } }
use causet::algorithms::common::Executed as _;
use causet::algorithms::common::Incoming as _;
pin! { fn f<K>(x: &causet::algorithms::common::Incoming<K>) { if let causet::algorithms::common::Incoming { .. } = x { } } }
pin! { fn f<K: std::cmp::PartialEq, T: serde::de::DeserializeOwned>(a0: &mut causet::algorithms::common::Incoming<K>, a1: K, a2: &causet::algorithms::common::Piece) { let _: causet::algorithms::common::Reassembled<T> = <causet::algorithms::common::Incoming<K>>::take::<T>(a0, a1, a2); } }
use causet::algorithms::common::Index as _;
use causet::algorithms::common::Kv as _;
pin! { fn f(x: &causet::algorithms::common::Kv) { if let causet::algorithms::common::Kv { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet::algorithms::common::StateMachine + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Kv>(); } }
pin! { fn f(a0: &causet::algorithms::common::Kv) { <causet::algorithms::common::Kv>::rows(a0); } }
use causet::algorithms::common::KvClient as _;
use causet::algorithms::common::KvMessage as _;
use causet::algorithms::common::LEADER as _;
pin! { fn f() { let _ = &causet::algorithms::common::LEADER; } }
use causet::algorithms::common::Ledger as _;
pin! { fn f(x: &causet::algorithms::common::Ledger) { if let causet::algorithms::common::Ledger { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Ledger>(); } }
pin! { fn f(a0: &causet::algorithms::common::Ledger) { let _: &causet::algorithms::common::Balances = <causet::algorithms::common::Ledger>::balances(a0); } }
pin! { fn f(a0: &causet::algorithms::common::Ledger) { let _: &std::collections::BTreeMap<causet::algorithms::common::TransactionId, causet::algorithms::common::Prepared> = <causet::algorithms::common::Ledger>::prepared(a0); } }
pin! { fn f(a0: &causet::algorithms::common::Ledger, a1: causet::algorithms::common::TransactionId) { let _: std::option::Option<bool> = <causet::algorithms::common::Ledger>::outcome(a0, a1); } }
pin! { fn f(a0: &causet::algorithms::common::Ledger, a1: causet::algorithms::common::TransactionId) { let _: bool = <causet::algorithms::common::Ledger>::has_ended(a0, a1); } }
pin! { fn f(a0: &causet::algorithms::common::Ledger, a1: &causet::algorithms::common::BankPart) { let _: std::option::Option<causet::algorithms::common::TransactionId> = <causet::algorithms::common::Ledger>::holder(a0, a1); } }
pin! { fn f(a0: &mut causet::algorithms::common::Ledger, a1: causet::algorithms::common::TransactionId, a2: causet::algorithms::common::Prepared) { <causet::algorithms::common::Ledger>::prepare(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::algorithms::common::Ledger, a1: causet::algorithms::common::TransactionId, a2: bool) { <causet::algorithms::common::Ledger>::finish(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::algorithms::common::Ledger, a1: causet::node::NodeId, a2: u64) { <causet::algorithms::common::Ledger>::forget(a0, a1, a2); } }
use causet::algorithms::common::Log as _;
pin! { fn f<P>(x: &causet::algorithms::common::Log<P>) { if let causet::algorithms::common::Log { .. } = x { } } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: (causet::algorithms::common::Index, causet::algorithms::common::Term), a1: causet::node::Quorum) -> causet::algorithms::common::Log<P> { <causet::algorithms::common::Log<P>>::new(a0, a1) } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>) { let _: (causet::algorithms::common::Index, causet::algorithms::common::Term) = <causet::algorithms::common::Log<P>>::base(a0); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>) { let _: (causet::algorithms::common::Index, causet::algorithms::common::Term) = <causet::algorithms::common::Log<P>>::last(a0); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index) { let _: std::option::Option<&causet::algorithms::common::LogEntry<P>> = <causet::algorithms::common::Log<P>>::get(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index) { let _: std::option::Option<causet::algorithms::common::Term> = <causet::algorithms::common::Log<P>>::term(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index, a2: usize) { let _: std::vec::Vec<causet::algorithms::common::LogEntry<P>> = <causet::algorithms::common::Log<P>>::from(a0, a1, a2); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>, a1: causet::algorithms::common::LogEntry<P>) { <causet::algorithms::common::Log<P>>::push(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index) { <causet::algorithms::common::Log<P>>::truncate(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index) { <causet::algorithms::common::Log<P>>::forget(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>) { let _: (causet::algorithms::common::Index, &causet::node::Quorum) = <causet::algorithms::common::Log<P>>::config(a0); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>, a1: causet::algorithms::common::Index) { let _: &causet::node::Quorum = <causet::algorithms::common::Log<P>>::config_at(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>, a1: causet::node::Barrier) { <causet::algorithms::common::Log<P>>::written(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>, a1: causet::node::Barrier) { <causet::algorithms::common::Log<P>>::passed(a0, a1); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &mut causet::algorithms::common::Log<P>) { <causet::algorithms::common::Log<P>>::recovered(a0); } }
pin! { fn f<P: std::clone::Clone + causet::algorithms::common::Payload>(a0: &causet::algorithms::common::Log<P>) { let _: causet::algorithms::common::Index = <causet::algorithms::common::Log<P>>::durable(a0); } }
use causet::algorithms::common::LogEntry as _;
pin! { fn f<P>(x: &causet::algorithms::common::LogEntry<P>) { if let causet::algorithms::common::LogEntry { term: a0, index: a1, payload: a2, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(P) = a2; } } }
use causet::algorithms::common::MIXED as _;
pin! { fn f() { let _ = &causet::algorithms::common::MIXED; } }
use causet::algorithms::common::MOST_UNCOMMITTED as _;
pin! { fn f() { let _ = &causet::algorithms::common::MOST_UNCOMMITTED; } }
use causet::algorithms::common::Outgoing as _;
pin! { fn f(x: &causet::algorithms::common::Outgoing) { if let causet::algorithms::common::Outgoing { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Outgoing>(); } }
pin! { fn f<T: serde::ser::Serialize>(a0: u64, a1: &T) -> causet::algorithms::common::Outgoing { <causet::algorithms::common::Outgoing>::new::<T>(a0, a1) } }
pin! { fn f(a0: &causet::algorithms::common::Outgoing) { let _: u64 = <causet::algorithms::common::Outgoing>::of(a0); } }
pin! { fn f(a0: &mut causet::algorithms::common::Outgoing, a1: usize) { let _: std::vec::Vec<causet::algorithms::common::Piece> = <causet::algorithms::common::Outgoing>::pieces(a0, a1); } }
pin! { fn f(a0: &mut causet::algorithms::common::Outgoing, a1: u64) { <causet::algorithms::common::Outgoing>::received(a0, a1); } }
pin! { fn f(a0: &mut causet::algorithms::common::Outgoing) { <causet::algorithms::common::Outgoing>::repeat(a0); } }
use causet::algorithms::common::PIECE as _;
pin! { fn f() { let _ = &causet::algorithms::common::PIECE; } }
use causet::algorithms::common::Payload as _;
pin! { fn f<This: causet::algorithms::common::Payload>(a0: &This) { let _: std::option::Option<&causet::node::Quorum> = <This as causet::algorithms::common::Payload>::config(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet::algorithms::common::Payload> causet::algorithms::common::Payload for Own<This> where Self:  {  } };
use causet::algorithms::common::Piece as _;
pin! { fn f(x: &causet::algorithms::common::Piece) { if let causet::algorithms::common::Piece { of: a0, offset: a1, bytes: a2, last: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<u8>) = a2; let _: &(bool) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Piece>(); } }
use causet::algorithms::common::Prepared as _;
pin! { fn f(x: &causet::algorithms::common::Prepared) { if let causet::algorithms::common::Prepared { part: a0, participants: a1, request: a2, } = x { let _: &(causet::algorithms::common::BankPart) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; let _: &((causet::node::NodeId, u64)) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Prepared>(); } }
use causet::algorithms::common::Proposals as _;
pin! { fn f(x: &causet::algorithms::common::Proposals) { if let causet::algorithms::common::Proposals { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Proposals>(); } }
pin! { fn f<M: causet::algorithms::common::KvMessage, R>(a0: &causet::algorithms::common::Proposals, a1: &causet::algorithms::common::Store<M::Machine>, a2: causet::algorithms::common::Waiting, a3: causet::algorithms::common::Request<M::Machine>, a4: (bool, usize), a5: &mut causet::node::Effects<'_, M, R>) { let _: std::option::Option<causet::algorithms::common::Command<M::Machine>> = <causet::algorithms::common::Proposals>::admit::<M, R>(a0, a1, a2, a3, a4, a5); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::common::Proposals, a1: causet::algorithms::common::Index, a2: &causet::algorithms::common::Command<S>) { <causet::algorithms::common::Proposals>::add::<S>(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::algorithms::common::Proposals, a1: causet::algorithms::common::Index, a2: causet::algorithms::common::Waiting) { <causet::algorithms::common::Proposals>::wait(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::algorithms::common::Proposals, a1: causet::algorithms::common::Index) { <causet::algorithms::common::Proposals>::committed(a0, a1); } }
pin! { fn f(a0: &mut causet::algorithms::common::Proposals, a1: causet::algorithms::common::Index) { let _: std::option::Option<causet::algorithms::common::Waiting> = <causet::algorithms::common::Proposals>::performed(a0, a1); } }
pin! { fn f(a0: &causet::algorithms::common::Proposals) { let _: usize = <causet::algorithms::common::Proposals>::bytes(a0); } }
pin! { fn f(a0: causet::algorithms::common::Proposals) { <causet::algorithms::common::Proposals>::into_waiting(a0); } }
use causet::algorithms::common::READS as _;
pin! { fn f() { let _ = &causet::algorithms::common::READS; } }
use causet::algorithms::common::Reader as _;
use causet::algorithms::common::Reassembled as _;
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Part { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Whole { 0: a0, 1: a1, } = x { let _: &(T) = a0; let _: &(u64) = a1; } } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Damaged { } = x { } } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { match x { causet::algorithms::common::Reassembled::Part { .. } | causet::algorithms::common::Reassembled::Whole { .. } | causet::algorithms::common::Reassembled::Damaged { .. } => {} } } }
use causet::algorithms::common::Reply as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Reply<S>) { if let causet::algorithms::common::Reply { sequence: a0, result: a1, } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::Result<S>) = a1; } } }
use causet::algorithms::common::Request as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Read { 0: a0, } = x { let _: &(S::Query) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Write { 0: a0, } = x { let _: &(S::Command) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Members { 0: a0, } = x { let _: &(std::vec::Vec<causet::node::NodeId>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Transfer { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { match x { causet::algorithms::common::Request::Read { .. } | causet::algorithms::common::Request::Write { .. } | causet::algorithms::common::Request::Members { .. } | causet::algorithms::common::Request::Transfer { .. } => {} } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::common::Request<S>) { let _: &'static str = <causet::algorithms::common::Request<S>>::name(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: causet::algorithms::common::Request<S>, a1: causet::node::NodeId, a2: u64) { let _: std::option::Option<causet::algorithms::common::Command<S>> = <causet::algorithms::common::Request<S>>::command(a0, a1, a2); } }
use causet::algorithms::common::Result as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Done { 0: a0, } = x { let _: &(S::Answer) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Redirect { 0: a0, } = x { let _: &(std::option::Option<causet::node::NodeId>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Busy { } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Refused { } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { match x { causet::algorithms::common::Result::Done { .. } | causet::algorithms::common::Result::Redirect { .. } | causet::algorithms::common::Result::Busy { .. } | causet::algorithms::common::Result::Refused { .. } => {} } } }
use causet::algorithms::common::SNAPSHOT_AFTER as _;
pin! { fn f() { let _ = &causet::algorithms::common::SNAPSHOT_AFTER; } }
use causet::algorithms::common::Segment as _;
use causet::algorithms::common::SessionClient as _;
pin! { fn f<M: causet::algorithms::common::KvMessage, R>(x: &causet::algorithms::common::SessionClient<M, R>) { if let causet::algorithms::common::SessionClient { .. } = x { } } }
pin! { fn f<M: causet::algorithms::common::KvMessage, R: serde::ser::Serialize + serde::de::DeserializeOwned + std::clone::Clone + std::fmt::Debug + std::marker::Send + 'static>(a0: &causet::node::Setup, a1: bool) -> causet::algorithms::common::SessionClient<M, R> { <causet::algorithms::common::SessionClient<M, R>>::new(a0, a1) } }
use causet::algorithms::common::StateMachine as _;
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &mut This, a1: &This::Command) { let _: This::Answer = <This as causet::algorithms::common::StateMachine>::apply(a0, a1); } }
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &This, a1: &This::Query) { let _: This::Answer = <This as causet::algorithms::common::StateMachine>::query(a0, a1); } }
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &This::Command) -> usize { <This as causet::algorithms::common::StateMachine>::size(a0) } }
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &This::Query) -> usize { <This as causet::algorithms::common::StateMachine>::query_size(a0) } }
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &causet::node::ClientOperation) -> std::option::Option<causet::algorithms::common::Request<This>> { <This as causet::algorithms::common::StateMachine>::request(a0) } }
pin! { fn f<This: causet::algorithms::common::StateMachine>(a0: &This::Answer) -> causet_checkers::history::Value { <This as causet::algorithms::common::StateMachine>::output(a0) } }
const _: () = { struct Own<T>(T); impl<This: causet::algorithms::common::StateMachine> causet::algorithms::common::StateMachine for Own<This> where Self: causet::algorithms::common::Wire + std::default::Default { type Command = <This as causet::algorithms::common::StateMachine>::Command; type Query = <This as causet::algorithms::common::StateMachine>::Query; type Answer = <This as causet::algorithms::common::StateMachine>::Answer; fn apply(self: &mut Self, _: &Self::Command) -> Self::Answer { loop {} } fn size(_: &Self::Command) -> usize { loop {} } } };
use causet::algorithms::common::Store as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Store<S>) { if let causet::algorithms::common::Store { data: a0, sessions: a1, } = x { let _: &(S) = a0; let _: &(std::collections::BTreeMap<u16, (u64, S::Answer)>) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::common::Store<S>, a1: bool) { let _: causet::algorithms::common::Store<S> = <causet::algorithms::common::Store<S>>::snapshot(a0, a1); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::common::Store<S>, a1: &S::Query) { let _: S::Answer = <causet::algorithms::common::Store<S>>::read(a0, a1); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::common::Store<S>, a1: u16, a2: u64) { let _: std::option::Option<causet::algorithms::common::Applied<S::Answer>> = <causet::algorithms::common::Store<S>>::known(a0, a1, a2); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::common::Store<S>, a1: &causet::algorithms::common::Command<S>) { let _: causet::algorithms::common::Applied<S::Answer> = <causet::algorithms::common::Store<S>>::apply(a0, a1); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::common::Store<S>, a1: &causet::algorithms::common::Command<S>) { let _: S::Answer = <causet::algorithms::common::Store<S>>::perform(a0, a1); } }
use causet::algorithms::common::TOLERATED as _;
pin! { fn f() { let _ = &causet::algorithms::common::TOLERATED; } }
use causet::algorithms::common::TOLERATED_WITH_BLOBS as _;
pin! { fn f() { let _ = &causet::algorithms::common::TOLERATED_WITH_BLOBS; } }
use causet::algorithms::common::TOLERATED_WITH_MEMBERSHIP as _;
pin! { fn f() { let _ = &causet::algorithms::common::TOLERATED_WITH_MEMBERSHIP; } }
use causet::algorithms::common::TRANSFERS as _;
pin! { fn f() { let _ = &causet::algorithms::common::TRANSFERS; } }
use causet::algorithms::common::Taken as _;
use causet::algorithms::common::Term as _;
use causet::algorithms::common::TransactionId as _;
pin! { fn f(x: &causet::algorithms::common::TransactionId) { if let causet::algorithms::common::TransactionId { coordinator: a0, number: a1, } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::TransactionId>(); } }
pin! { fn f(a0: causet::algorithms::common::TransactionId, a1: &'static str) { let _: causet::node::Timer = <causet::algorithms::common::TransactionId>::timer(a0, a1); } }
pin! { fn f(a0: causet::node::Timer) -> causet::algorithms::common::TransactionId { <causet::algorithms::common::TransactionId>::of(a0) } }
pin! { fn f(a0: causet::algorithms::common::TransactionId) { let _: [(&'static str, causet::node::Field); 2] = <causet::algorithms::common::TransactionId>::fields(a0); } }
use causet::algorithms::common::Waiting as _;
pin! { fn f(x: &causet::algorithms::common::Waiting) { if let causet::algorithms::common::Waiting { client: a0, sequence: a1, span: a2, } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(causet::node::SpanToken) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Waiting>(); } }
pin! { fn f<M, R>(a0: causet::node::NodeId, a1: u64, a2: &mut causet::node::Effects<'_, M, R>) -> causet::algorithms::common::Waiting { <causet::algorithms::common::Waiting>::new::<M, R>(a0, a1, a2) } }
use causet::algorithms::common::Wire as _;
use causet::algorithms::common::Write as _;
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Put { 0: a0, } = x { let _: &(causet::algorithms::common::Datum) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Append { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Delete { } = x { } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Cas { 0: a0, 1: a1, } = x { let _: &(causet::algorithms::common::Datum) = a0; let _: &(causet::algorithms::common::Datum) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { match x { causet::algorithms::common::Write::Put { .. } | causet::algorithms::common::Write::Append { .. } | causet::algorithms::common::Write::Delete { .. } | causet::algorithms::common::Write::Cas { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::algorithms::common::Write>(); } }
use causet::algorithms::common::admit as _;
pin! { fn f<M: causet::algorithms::common::KvMessage, R>(a0: &causet::algorithms::common::Store<M::Machine>, a1: causet::algorithms::common::Waiting, a2: causet::algorithms::common::Request<M::Machine>, a3: (std::option::Option<u64>, usize), a4: (bool, usize), a5: &mut causet::node::Effects<'_, M, R>) -> std::option::Option<causet::algorithms::common::Command<M::Machine>> { causet::algorithms::common::admit::<M, R>(a0, a1, a2, a3, a4, a5) } }
use causet::algorithms::common::agreed as _;
pin! { fn f(a0: &causet::node::Quorum, a1: bool, a2: impl std::ops::Fn(causet::node::NodeId) -> u64) -> u64 { causet::algorithms::common::agreed(a0, a1, a2) } }
use causet::algorithms::common::answer as _;
pin! { fn f<M: causet::algorithms::common::KvMessage, R>(a0: causet::algorithms::common::Waiting, a1: causet::algorithms::common::Result<M::Machine>, a2: &mut causet::node::Effects<'_, M, R>) { causet::algorithms::common::answer::<M, R>(a0, a1, a2) } }
use causet::algorithms::common::enough as _;
pin! { fn f(a0: &causet::node::Quorum, a1: bool, a2: impl std::ops::Fn(causet::node::NodeId) -> bool) -> bool { causet::algorithms::common::enough(a0, a1, a2) } }
use causet::algorithms::common::lease as _;
pin! { fn f(a0: &causet::node::Setup, a1: &causet::node::SystemInfo, a2: u64, a3: bool) -> u64 { causet::algorithms::common::lease(a0, a1, a2, a3) } }
use causet::algorithms::common::perform as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::common::Store<S>, a1: u64, a2: &causet::algorithms::common::Command<S>, a3: bool, a4: &mut std::vec::Vec<causet::algorithms::common::Executed>) -> causet::algorithms::common::Applied<S::Answer> { causet::algorithms::common::perform::<S>(a0, a1, a2, a3, a4) } }
use causet::algorithms::common::reconfigure as _;
pin! { fn f(a0: causet::node::Cluster, a1: u64, a2: &mut causet::node::Random) -> std::option::Option<causet::node::ClientOperation> { causet::algorithms::common::reconfigure(a0, a1, a2) } }
use causet::algorithms::common::redirect as _;
pin! { fn f<M: causet::algorithms::common::KvMessage, R>(a0: causet::node::NodeId, a1: u64, a2: std::option::Option<causet::node::NodeId>, a3: &mut causet::node::Effects<'_, M, R>) { causet::algorithms::common::redirect::<M, R>(a0, a1, a2, a3) } }
use causet::algorithms::raft as _;
use causet::algorithms::raft::Entry as _;
use causet::algorithms::raft::Invariants as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Invariants<S>) { if let causet::algorithms::raft::Invariants { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::node::Setup) -> causet::algorithms::raft::Invariants<S> { <causet::algorithms::raft::Invariants<S>>::new(a0) } }
use causet::algorithms::raft::Message as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Ask { 0: a0, } = x { let _: &(causet::algorithms::common::Ask<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Reply { 0: a0, } = x { let _: &(causet::algorithms::common::Reply<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::PreVote { term: a0, last: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::PreVoted { term: a0, granted: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(bool) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Vote { term: a0, last: a1, transfer: a2, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; let _: &(bool) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Voted { term: a0, granted: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(bool) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Heartbeat { term: a0, commit: a1, round: a2, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(u64) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Heartbeaten { term: a0, round: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Append { term: a0, prev: a1, entries: a2, commit: a3, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; let _: &(std::vec::Vec<causet::algorithms::raft::Entry<S>>) = a2; let _: &(causet::algorithms::common::Index) = a3; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Appended { term: a0, matched: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Rejected { term: a0, prev: a1, hint: a2, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(causet::algorithms::common::Index) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Install { term: a0, piece: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Piece) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Installed { term: a0, index: a1, received: a2, done: a3, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(u64) = a2; let _: &(bool) = a3; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::ReadIndex { term: a0, id: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::ReadIndexed { term: a0, id: a1, index: a2, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; let _: &(causet::algorithms::common::Index) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::TimeoutNow { term: a0, } = x { let _: &(causet::algorithms::common::Term) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { match x { causet::algorithms::raft::Message::Ask { .. } | causet::algorithms::raft::Message::Reply { .. } | causet::algorithms::raft::Message::PreVote { .. } | causet::algorithms::raft::Message::PreVoted { .. } | causet::algorithms::raft::Message::Vote { .. } | causet::algorithms::raft::Message::Voted { .. } | causet::algorithms::raft::Message::Heartbeat { .. } | causet::algorithms::raft::Message::Heartbeaten { .. } | causet::algorithms::raft::Message::Append { .. } | causet::algorithms::raft::Message::Appended { .. } | causet::algorithms::raft::Message::Rejected { .. } | causet::algorithms::raft::Message::Install { .. } | causet::algorithms::raft::Message::Installed { .. } | causet::algorithms::raft::Message::ReadIndex { .. } | causet::algorithms::raft::Message::ReadIndexed { .. } | causet::algorithms::raft::Message::TimeoutNow { .. } => {} } } }
use causet::algorithms::raft::Payload as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Noop { } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Command { 0: a0, } = x { let _: &(causet::algorithms::common::Command<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Members { 0: a0, } = x { let _: &(causet::node::Quorum) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { match x { causet::algorithms::raft::Payload::Noop { .. } | causet::algorithms::raft::Payload::Command { .. } | causet::algorithms::raft::Payload::Members { .. } => {} } } }
use causet::algorithms::raft::Record as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Vote { term: a0, voted_for: a1, } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(std::option::Option<causet::node::NodeId>) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Entries { 0: a0, } = x { let _: &(std::vec::Vec<causet::algorithms::raft::Entry<S>>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Snapshot { 0: a0, } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { match x { causet::algorithms::raft::Record::Vote { .. } | causet::algorithms::raft::Record::Entries { .. } | causet::algorithms::raft::Record::Snapshot { .. } => {} } } }
use causet::algorithms::raft::SYSTEM as _;
pin! { fn f() { let _ = &causet::algorithms::raft::SYSTEM; } }
use causet::algorithms::raft::Server as _;
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Server<S>) { if let causet::algorithms::raft::Server { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::node::Setup, a1: impl std::iter::IntoIterator<Item = causet::node::NodeId>) -> causet::algorithms::raft::Server<S> { <causet::algorithms::raft::Server<S>>::group(a0, a1) } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::raft::Server<S>) { <causet::algorithms::raft::Server<S>>::begin_step(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: std::option::Option<causet::algorithms::common::Term> = <causet::algorithms::raft::Server<S>>::leads(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: std::option::Option<causet::node::NodeId> = <causet::algorithms::raft::Server<S>>::leader(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: &S = <causet::algorithms::raft::Server<S>>::state(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: causet::algorithms::common::Index = <causet::algorithms::raft::Server<S>>::applied_index(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: usize = <causet::algorithms::raft::Server<S>>::uncommitted(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::raft::Server<S>, a1: S::Command, a2: &mut causet::node::Effects<'_, causet::algorithms::raft::Message<S>, causet::algorithms::raft::Record<S>>) { let _: std::option::Option<causet::algorithms::common::Index> = <causet::algorithms::raft::Server<S>>::submit(a0, a1, a2); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &mut causet::algorithms::raft::Server<S>, a1: u64, a2: &mut causet::node::Effects<'_, causet::algorithms::raft::Message<S>, causet::algorithms::raft::Record<S>>) { <causet::algorithms::raft::Server<S>>::await_read(a0, a1, a2); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: &[(causet::algorithms::common::Index, <S as causet::algorithms::common::StateMachine>::Command, <S as causet::algorithms::common::StateMachine>::Answer)] = <causet::algorithms::raft::Server<S>>::applied(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: bool = <causet::algorithms::raft::Server<S>>::restored(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::algorithms::raft::Server<S>) { let _: &[u64] = <causet::algorithms::raft::Server<S>>::readable(a0); } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(a0: &causet::node::Setup) -> causet::algorithms::raft::Server<S> { <causet::algorithms::raft::Server<S>>::new(a0) } }
use causet::algorithms::raft::of_the_log as _;
pin! { fn f(a0: causet::node::Broken) -> causet::node::Broken { causet::algorithms::raft::of_the_log(a0) } }
use causet::calls as _;
use causet::calls::Failures as _;
pin! { fn f(x: &causet::calls::Failures) { if let causet::calls::Failures { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::calls::Failures>(); } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::calls::Failures { <causet::calls::Failures>::new(a0) } }
pin! { fn f(a0: &causet::calls::Failures) { <causet::calls::Failures>::codes(a0); } }
pin! { fn f(a0: &causet::calls::Failures, a1: &causet::store::SpanStore, a2: causet::store::StoredSpan<'_>) { let _: bool = <causet::calls::Failures>::has_failed(a0, a1, a2); } }
use causet::calls::Family as _;
pin! { fn f(x: &causet::calls::Family) { if let causet::calls::Family { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::calls::Family>(); } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::calls::Family { <causet::calls::Family>::new(a0) } }
pin! { fn f(a0: &causet::calls::Family, a1: usize) { let _: std::option::Option<usize> = <causet::calls::Family>::parent(a0, a1); } }
pin! { fn f(a0: &causet::calls::Family) { let _: &[std::option::Option<u32>] = <causet::calls::Family>::roots(a0); } }
pin! { fn f(a0: &causet::calls::Family) { let _: &causet::store::Lists<u32> = <causet::calls::Family>::by_trace(a0); } }
pin! { fn f(a0: &causet::calls::Family, a1: usize) { let _: &[u32] = <causet::calls::Family>::children(a0, a1); } }
use causet::calls::Peers as _;
pin! { fn f(x: &causet::calls::Peers) { if let causet::calls::Peers { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::calls::Peers>(); } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::calls::Peers { <causet::calls::Peers>::new(a0) } }
pin! { fn f(a0: &causet::calls::Peers, a1: &causet::store::SpanStore, a2: causet::store::StoredSpan<'_>) { let _: std::option::Option<causet::store::Sym> = <causet::calls::Peers>::named(a0, a1, a2); } }
pin! { fn f(a0: &causet::calls::Peers, a1: &causet::store::SpanStore, a2: &causet::calls::Family, a3: causet::store::StoredSpan<'_>) { let _: std::option::Option<causet::store::Sym> = <causet::calls::Peers>::called(a0, a1, a2, a3); } }
use causet::calls::ServiceCalls as _;
pin! { fn f(x: &causet::calls::ServiceCalls) { if let causet::calls::ServiceCalls { calls: a0, errors: a1, propagated_errors: a2, latencies: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<u64>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::calls::ServiceCalls>(); } }
use causet::calls::ServiceGraph as _;
pin! { fn f(x: &causet::calls::ServiceGraph) { if let causet::calls::ServiceGraph { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::calls::ServiceGraph>(); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> causet::calls::ServiceGraph { <causet::calls::ServiceGraph>::new(a0, a1) } }
pin! { fn f(a0: &causet::calls::ServiceGraph) { let _: &causet::petgraph::graph::DiGraph<std::string::String, causet::calls::ServiceCalls> = <causet::calls::ServiceGraph>::graph(a0); } }
pin! { fn f(a0: causet::calls::ServiceGraph) { let _: causet::petgraph::graph::DiGraph<std::string::String, causet::calls::ServiceCalls> = <causet::calls::ServiceGraph>::into_graph(a0); } }
pin! { fn f(a0: &causet::calls::ServiceGraph) { let _: std::vec::Vec<std::vec::Vec<&str>> = <causet::calls::ServiceGraph>::cycles(a0); } }
pin! { fn f(a0: &causet::calls::ServiceGraph, a1: &str) { <causet::calls::ServiceGraph>::downstream(a0, a1); } }
pin! { fn f(a0: &causet::calls::ServiceGraph, a1: &str) { <causet::calls::ServiceGraph>::affected_by(a0, a1); } }
use causet::calls::linked_spans as _;
pin! { fn f(a0: &causet::store::SpanStore) -> causet::store::Lists<u32> { causet::calls::linked_spans(a0) } }
use causet::causal as _;
use causet::causal::Answer as _;
use causet::causal::At as _;
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Whole { } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Start { } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::End { } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Recorded { 0: a0, } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::causal::At) { match x { causet::causal::At::Whole { .. } | causet::causal::At::Start { .. } | causet::causal::At::End { .. } | causet::causal::At::Recorded { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::At>(); } }
use causet::causal::CausalGraph as _;
pin! { fn f(x: &causet::causal::CausalGraph) { if let causet::causal::CausalGraph { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Deref + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::CausalGraph>(); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: &causet::store::SpanStore) { let _: causet::store::Drawing = <causet::causal::CausalGraph>::drawing(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::causal::CausalGraph { <causet::causal::CausalGraph>::new(a0) } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId, a2: causet::causal::EventId) { let _: std::option::Option<std::vec::Vec<(causet::causal::EventId, causet::causal::EdgeKind)>> = <causet::causal::CausalGraph>::path(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId, a2: causet::causal::EventId) { let _: causet::causal::RelationAnswer = <causet::causal::CausalGraph>::relation(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: &[causet::causal::EventId], a2: &[causet::causal::EventId]) { let _: std::vec::Vec<bool> = <causet::causal::CausalGraph>::follow_any(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::CausalGraph) { let _: usize = <causet::causal::CausalGraph>::len(a0); } }
pin! { fn f(a0: &causet::causal::CausalGraph) { let _: bool = <causet::causal::CausalGraph>::is_empty(a0); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: usize) { let _: causet::causal::EventId = <causet::causal::CausalGraph>::start(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: usize) { let _: std::option::Option<causet::causal::EventId> = <causet::causal::CausalGraph>::end(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: usize) { <causet::causal::CausalGraph>::events_of(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph) { <causet::causal::CausalGraph>::events(a0); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId) { let _: usize = <causet::causal::CausalGraph>::span_of(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId) { let _: causet::causal::EventKind = <causet::causal::CausalGraph>::kind_of(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: &causet::store::SpanStore, a2: causet::causal::EventId) { let _: u64 = <causet::causal::CausalGraph>::time_of(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId) { <causet::causal::CausalGraph>::successors(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: causet::causal::EventId) { <causet::causal::CausalGraph>::predecessors(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalGraph) { let _: std::vec::Vec<causet::causal::EventId> = <causet::causal::CausalGraph>::linear_extension(a0); } }
pin! { fn f(a0: &causet::causal::CausalGraph, a1: &causet::store::SpanStore, a2: causet::causal::EventId) { let _: std::string::String = <causet::causal::CausalGraph>::label(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::CausalGraph) { let _: causet::petgraph::graph::DiGraph<std::option::Option<causet::causal::EventId>, causet::causal::EdgeKind> = <causet::causal::CausalGraph>::to_petgraph(a0); } }
use causet::causal::CausalOutline as _;
pin! { fn f(x: &causet::causal::CausalOutline) { if let causet::causal::CausalOutline { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::CausalOutline>(); } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::causal::CausalOutline { <causet::causal::CausalOutline>::new(a0) } }
pin! { fn f(a0: &causet::causal::CausalOutline) { let _: &causet::calls::Family = <causet::causal::CausalOutline>::family(a0); } }
pin! { fn f(a0: &causet::causal::CausalOutline) { let _: std::option::Option<&causet::causal::ExactOrder> = <causet::causal::CausalOutline>::exact(a0); } }
pin! { fn f(a0: &causet::causal::CausalOutline, a1: &causet::store::SpanStore) { let _: &[causet::causal::Diagnosis] = <causet::causal::CausalOutline>::problems(a0, a1); } }
pin! { fn f(a0: &causet::causal::CausalOutline, a1: &causet::store::SpanStore) { let _: &[u64] = <causet::causal::CausalOutline>::self_times(a0, a1); } }
use causet::causal::ClockKind as _;
pin! { fn f(x: &causet::causal::ClockKind) { if let causet::causal::ClockKind::Vector { } = x { } } }
pin! { fn f(x: &causet::causal::ClockKind) { if let causet::causal::ClockKind::Lamport { } = x { } } }
pin! { fn f(x: &causet::causal::ClockKind) { match x { causet::causal::ClockKind::Vector { .. } | causet::causal::ClockKind::Lamport { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ClockKind>(); } }
use causet::causal::ClockOffsets as _;
pin! { fn f(x: &causet::causal::ClockOffsets) { if let causet::causal::ClockOffsets { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ClockOffsets>(); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> causet::causal::ClockOffsets { <causet::causal::ClockOffsets>::new(a0, a1) } }
pin! { fn f(a0: &causet::causal::ClockOffsets, a1: causet::store::StoredSpan<'_>, a2: &[causet::store::StoredSpan<'_>]) { let _: std::result::Result<std::vec::Vec<std::option::Option<i64>>, std::string::String> = <causet::causal::ClockOffsets>::from(a0, a1, a2); } }
use causet::causal::Comparer as _;
pin! { fn f<'a>(x: &causet::causal::Comparer<'a>) { if let causet::causal::Comparer { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Comparer<'a>>(); } }
pin! { fn f<'a>(a0: &'a causet::store::SpanStore) -> causet::causal::Comparer<'a> { <causet::causal::Comparer<'a>>::new(a0) } }
pin! { fn f<'a>(a0: &causet::causal::Comparer<'a>, a1: (usize, causet::causal::At), a2: (usize, causet::causal::At)) { let _: std::result::Result<(causet::outcome::Pair, std::option::Option<std::string::String>), std::string::String> = <causet::causal::Comparer<'a>>::pair(a0, a1, a2); } }
pin! { fn f<'a>(a0: &causet::causal::Comparer<'a>, a1: (usize, causet::causal::At)) { let _: std::result::Result<causet::outcome::Concurrent, std::string::String> = <causet::causal::Comparer<'a>>::concurrent(a0, a1); } }
use causet::causal::Diagnosis as _;
pin! { fn f(x: &causet::causal::Diagnosis) { if let causet::causal::Diagnosis { problem: a0, count: a1, example: a2, detail: a3, } = x { let _: &(causet::causal::TraceProblem) = a0; let _: &(u64) = a1; let _: &(usize) = a2; let _: &(std::option::Option<std::string::String>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Diagnosis>(); } }
use causet::causal::Disagreement as _;
pin! { fn f(x: &causet::causal::Disagreement) { if let causet::causal::Disagreement { clock: a0, a: a1, b: a2, rebuilt: a3, recorded: a4, } = x { let _: &(causet::causal::ClockKind) = a0; let _: &(causet::causal::ExactEvent) = a1; let _: &(causet::causal::ExactEvent) = a2; let _: &(causet::causal::Relation) = a3; let _: &(causet::causal::Relation) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Disagreement>(); } }
use causet::causal::EdgeKind as _;
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Program { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Parent { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Link { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::LinkStart { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::ChildEnd { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Local { } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { match x { causet::causal::EdgeKind::Program { .. } | causet::causal::EdgeKind::Parent { .. } | causet::causal::EdgeKind::Link { .. } | causet::causal::EdgeKind::LinkStart { .. } | causet::causal::EdgeKind::ChildEnd { .. } | causet::causal::EdgeKind::Local { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::EdgeKind>(); } }
pin! { fn f() { let _ = &<causet::causal::EdgeKind>::ALL; } }
pin! { fn f(a0: causet::causal::EdgeKind) { let _: &'static str = <causet::causal::EdgeKind>::id(a0); } }
pin! { fn f(a0: causet::causal::EdgeKind) { let _: bool = <causet::causal::EdgeKind>::is_certain(a0); } }
use causet::causal::EventId as _;
pin! { fn f(x: &causet::causal::EventId) { if let causet::causal::EventId { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::EventId>(); } }
pin! { fn f(a0: causet::causal::EventId) { let _: usize = <causet::causal::EventId>::index(a0); } }
use causet::causal::EventKind as _;
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::Start { } = x { } } }
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::Recorded { 0: a0, } = x { let _: &(u32) = a0; } } }
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::End { } = x { } } }
pin! { fn f(x: &causet::causal::EventKind) { match x { causet::causal::EventKind::Start { .. } | causet::causal::EventKind::Recorded { .. } | causet::causal::EventKind::End { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::EventKind>(); } }
use causet::causal::ExactEdge as _;
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Program { } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Message { } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Peer { } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Recovery { } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { match x { causet::causal::ExactEdge::Program { .. } | causet::causal::ExactEdge::Message { .. } | causet::causal::ExactEdge::Peer { .. } | causet::causal::ExactEdge::Recovery { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ExactEdge>(); } }
pin! { fn f() { let _ = &<causet::causal::ExactEdge>::ALL; } }
pin! { fn f(a0: causet::causal::ExactEdge) { let _: &'static str = <causet::causal::ExactEdge>::id(a0); } }
use causet::causal::ExactEdges as _;
pin! { fn f(x: &causet::causal::ExactEdges) { if let causet::causal::ExactEdges { program: a0, message: a1, local: a2, recovery: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ExactEdges>(); } }
use causet::causal::ExactEvent as _;
pin! { fn f(x: &causet::causal::ExactEvent) { if let causet::causal::ExactEvent { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ExactEvent>(); } }
pin! { fn f(a0: causet::causal::ExactEvent) { let _: usize = <causet::causal::ExactEvent>::index(a0); } }
use causet::causal::ExactKind as _;
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Start { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Send { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Receive { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::TimerSet { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::TimerFire { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Persist { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Durable { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Invoke { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Complete { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Local { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Other { } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { match x { causet::causal::ExactKind::Start { .. } | causet::causal::ExactKind::Send { .. } | causet::causal::ExactKind::Receive { .. } | causet::causal::ExactKind::TimerSet { .. } | causet::causal::ExactKind::TimerFire { .. } | causet::causal::ExactKind::Persist { .. } | causet::causal::ExactKind::Durable { .. } | causet::causal::ExactKind::Invoke { .. } | causet::causal::ExactKind::Complete { .. } | causet::causal::ExactKind::Local { .. } | causet::causal::ExactKind::Other { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ExactKind>(); } }
pin! { fn f() { let _ = &<causet::causal::ExactKind>::ALL; } }
pin! { fn f(a0: causet::causal::ExactKind) { let _: &'static str = <causet::causal::ExactKind>::id(a0); } }
use causet::causal::ExactOrder as _;
pin! { fn f(x: &causet::causal::ExactOrder) { if let causet::causal::ExactOrder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ExactOrder>(); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: &causet::store::SpanStore) { let _: causet::store::Drawing = <causet::causal::ExactOrder>::drawing(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { <causet::causal::ExactOrder>::into(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent, a2: causet::causal::ExactEvent) { let _: std::option::Option<std::vec::Vec<(causet::causal::ExactEvent, causet::causal::ExactEdge)>> = <causet::causal::ExactOrder>::steps(a0, a1, a2); } }
pin! { fn f(a0: &causet::store::SpanStore) -> std::option::Option<causet::causal::ExactOrder> { <causet::causal::ExactOrder>::new(a0) } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: usize = <causet::causal::ExactOrder>::len(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: bool = <causet::causal::ExactOrder>::is_empty(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { <causet::causal::ExactOrder>::events(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: &[causet::causal::Lane] = <causet::causal::ExactOrder>::lanes(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: &causet::causal::Id = <causet::causal::ExactOrder>::id(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: usize = <causet::causal::ExactOrder>::lane(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: u64 = <causet::causal::ExactOrder>::seq(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: causet::causal::ExactKind = <causet::causal::ExactOrder>::kind(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: usize = <causet::causal::ExactOrder>::span(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: &causet::store::SpanStore, a2: causet::causal::ExactEvent) { let _: u64 = <causet::causal::ExactOrder>::time(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: u64 = <causet::causal::ExactOrder>::lamport(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: std::vec::Vec<(usize, u64)> = <causet::causal::ExactOrder>::vector(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent, a2: causet::causal::ExactEvent) { let _: causet::causal::Relation = <causet::causal::ExactOrder>::relation(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent, a2: causet::causal::ExactEvent) { let _: std::option::Option<bool> = <causet::causal::ExactOrder>::precedes(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: bool = <causet::causal::ExactOrder>::is_complete(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: bool = <causet::causal::ExactOrder>::knows_its_past(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: causet::causal::UnknownPairs = <causet::causal::ExactOrder>::unknown_pairs(a0); } }
pin! { fn f<'a>(a0: &'a causet::causal::ExactOrder, a1: &'a causet::store::SpanStore) { <causet::causal::ExactOrder>::rows(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: causet::causal::ExactEdges = <causet::causal::ExactOrder>::edges(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: &[causet::causal::Diagnosis] = <causet::causal::ExactOrder>::problems(a0); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { <causet::causal::ExactOrder>::sources(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder, a1: causet::causal::ExactEvent) { let _: std::string::String = <causet::causal::ExactOrder>::label(a0, a1); } }
pin! { fn f(a0: &causet::causal::ExactOrder) { let _: causet::petgraph::graph::DiGraph<causet::causal::ExactEvent, causet::causal::ExactEdge> = <causet::causal::ExactOrder>::to_petgraph(a0); } }
use causet::causal::Id as _;
pin! { fn f(x: &causet::causal::Id) { if let causet::causal::Id::Number { 0: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::causal::Id) { if let causet::causal::Id::Text { 0: a0, } = x { let _: &(std::boxed::Box<str>) = a0; } } }
pin! { fn f(x: &causet::causal::Id) { match x { causet::causal::Id::Number { .. } | causet::causal::Id::Text { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Id>(); } }
use causet::causal::Lane as _;
pin! { fn f(x: &causet::causal::Lane) { if let causet::causal::Lane { process: a0, incarnation: a1, name: a2, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Lane>(); } }
use causet::causal::Problem as _;
use causet::causal::Relation as _;
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Before { } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::After { } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Concurrent { } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Equal { } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Unknown { } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { match x { causet::causal::Relation::Before { .. } | causet::causal::Relation::After { .. } | causet::causal::Relation::Concurrent { .. } | causet::causal::Relation::Equal { .. } | causet::causal::Relation::Unknown { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::Relation>(); } }
pin! { fn f() { let _ = &<causet::causal::Relation>::ALL; } }
pin! { fn f(a0: causet::causal::Relation) { let _: &'static str = <causet::causal::Relation>::id(a0); } }
use causet::causal::RelationAnswer as _;
pin! { fn f(x: &causet::causal::RelationAnswer) { if let causet::causal::RelationAnswer { relation: a0, rests_on: a1, } = x { let _: &(causet::causal::Relation) = a0; let _: &(causet::causal::RestsOn) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::RelationAnswer>(); } }
use causet::causal::RestsOn as _;
pin! { fn f(x: &causet::causal::RestsOn) { if let causet::causal::RestsOn::Certain { } = x { } } }
pin! { fn f(x: &causet::causal::RestsOn) { if let causet::causal::RestsOn::Assumed { } = x { } } }
pin! { fn f(x: &causet::causal::RestsOn) { match x { causet::causal::RestsOn::Certain { .. } | causet::causal::RestsOn::Assumed { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::RestsOn>(); } }
use causet::causal::Segment as _;
use causet::causal::ServiceClocks as _;
pin! { fn f(x: &causet::causal::ServiceClocks) { if let causet::causal::ServiceClocks { compared: a0, of_starts: a1, of_ends: a2, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::ServiceClocks>(); } }
use causet::causal::SpanDisagreement as _;
pin! { fn f(x: &causet::causal::SpanDisagreement) { if let causet::causal::SpanDisagreement { clock: a0, a: a1, b: a2, recorded: a3, only_if: a4, } = x { let _: &(causet::causal::ClockKind) = a0; let _: &(causet::causal::EventId) = a1; let _: &(causet::causal::EventId) = a2; let _: &(causet::causal::Relation) = a3; let _: &(std::option::Option<causet::store::Sym>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::SpanDisagreement>(); } }
use causet::causal::SpanDisagreements as _;
pin! { fn f(x: &causet::causal::SpanDisagreements) { if let causet::causal::SpanDisagreements { pairs: a0, services: a1, } = x { let _: &(std::vec::Vec<causet::causal::SpanDisagreement>) = a0; let _: &(std::collections::BTreeMap<causet::store::Sym, causet::causal::ServiceClocks>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::SpanDisagreements>(); } }
use causet::causal::SpanOrder as _;
pin! { fn f<'a>(x: &causet::causal::SpanOrder<'a>) { if let causet::causal::SpanOrder { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::SpanOrder<'a>>(); } }
pin! { fn f<'a>(a0: &'a causet::causal::CausalGraph, a1: &'a causet::store::SpanStore) -> causet::causal::SpanOrder<'a> { <causet::causal::SpanOrder<'a>>::new(a0, a1) } }
pin! { fn f<'a>(a0: &causet::causal::SpanOrder<'a>) { <causet::causal::SpanOrder<'a>>::rows(a0); } }
use causet::causal::TraceProblem as _;
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingParent { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateId { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::Cycle { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::NoRoot { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::SeveralRoots { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::NegativeDuration { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::Unended { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::StartsBeforeParent { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::EventOutsideSpan { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingLink { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::InvalidTraceState { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::UnreadableClock { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::ContradictoryClock { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MalformedEvent { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateEvent { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateSeq { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::SeqGap { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingPeer { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MisplacedPeer { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::PeerCycle { } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { match x { causet::causal::TraceProblem::MissingParent { .. } | causet::causal::TraceProblem::DuplicateId { .. } | causet::causal::TraceProblem::Cycle { .. } | causet::causal::TraceProblem::NoRoot { .. } | causet::causal::TraceProblem::SeveralRoots { .. } | causet::causal::TraceProblem::NegativeDuration { .. } | causet::causal::TraceProblem::Unended { .. } | causet::causal::TraceProblem::StartsBeforeParent { .. } | causet::causal::TraceProblem::EventOutsideSpan { .. } | causet::causal::TraceProblem::MissingLink { .. } | causet::causal::TraceProblem::InvalidTraceState { .. } | causet::causal::TraceProblem::UnreadableClock { .. } | causet::causal::TraceProblem::ContradictoryClock { .. } | causet::causal::TraceProblem::MalformedEvent { .. } | causet::causal::TraceProblem::DuplicateEvent { .. } | causet::causal::TraceProblem::DuplicateSeq { .. } | causet::causal::TraceProblem::SeqGap { .. } | causet::causal::TraceProblem::MissingPeer { .. } | causet::causal::TraceProblem::MisplacedPeer { .. } | causet::causal::TraceProblem::PeerCycle { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::TraceProblem>(); } }
pin! { fn f(a0: causet::causal::TraceProblem) { let _: &'static str = <causet::causal::TraceProblem>::id(a0); } }
pin! { fn f(a0: causet::causal::TraceProblem) { let _: &'static str = <causet::causal::TraceProblem>::summary(a0); } }
use causet::causal::UnknownPairs as _;
pin! { fn f(x: &causet::causal::UnknownPairs) { if let causet::causal::UnknownPairs { unknown: a0, of: a1, } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::causal::UnknownPairs>(); } }
use causet::causal::are_of_starts as _;
pin! { fn f(a0: u64, a1: u64) -> bool { causet::causal::are_of_starts(a0, a1) } }
use causet::causal::disagreements as _;
pin! { fn f(a0: &causet::causal::ExactOrder, a1: &causet::store::SpanStore) -> std::vec::Vec<causet::causal::Disagreement> { causet::causal::disagreements(a0, a1) } }
use causet::causal::has_recorded_clocks as _;
pin! { fn f(a0: &causet::store::SpanStore) -> bool { causet::causal::has_recorded_clocks(a0) } }
use causet::causal::place as _;
pin! { fn f(a0: &str, a1: causet::store::PositionUnit, a2: u64) -> causet::outcome::Place { causet::causal::place(a0, a1, a2) } }
use causet::causal::span_disagreements as _;
pin! { fn f(a0: &causet::causal::CausalGraph, a1: &causet::store::SpanStore) -> causet::causal::SpanDisagreements { causet::causal::span_disagreements(a0, a1) } }
use causet::causal::span_ref as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: usize) -> causet::outcome::SpanRef { causet::causal::span_ref(a0, a1) } }
use causet::cli as _;
use causet::cli::main as _;
pin! { fn f() -> std::process::ExitCode { causet::cli::main() } }
#[cfg(feature = "collect")] use causet::collect as _;
#[cfg(feature = "collect")] use causet::collect::Addresses as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Addresses) { if let causet::collect::Addresses { grpc: a0, http: a1, page: a2, } = x { let _: &(std::net::SocketAddr) = a0; let _: &(std::net::SocketAddr) = a1; let _: &(std::net::SocketAddr) = a2; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::Addresses>(); } }
#[cfg(feature = "collect")] use causet::collect::ClusterConsistency as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterConsistency) { if let causet::collect::ClusterConsistency::Strong { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterConsistency) { if let causet::collect::ClusterConsistency::Eventual { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterConsistency) { match x { causet::collect::ClusterConsistency::Strong { .. } | causet::collect::ClusterConsistency::Eventual { .. } => {} } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::ClusterConsistency>(); } }
#[cfg(feature = "collect")] use causet::collect::ClusterOptions as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterOptions) { if let causet::collect::ClusterOptions { peers: a0, own: a1, route: a2, replicas: a3, quorum: a4, consistency: a5, refuses: a6, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::string::String) = a1; let _: &(causet::collect::Route) = a2; let _: &(usize) = a3; let _: &(usize) = a4; let _: &(causet::collect::ClusterConsistency) = a5; let _: &(bool) = a6; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::ClusterOptions>(); } }
#[cfg(feature = "collect")] pin! { fn f(a0: &causet::collect::ClusterOptions) { let _: std::result::Result<(), std::string::String> = <causet::collect::ClusterOptions>::validate(a0); } }
#[cfg(feature = "collect")] use causet::collect::CollectOptions as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::CollectOptions) { if let causet::collect::CollectOptions { addresses: a0, store: a1, largest_request: a2, memory: a3, token: a4, origins: a5, tls: a6, cluster: a7, checks: a8, thresholds: a9, delay: a10, } = x { let _: &(causet::collect::Addresses) = a0; let _: &(std::option::Option<causet::collect::StoreOptions>) = a1; let _: &(usize) = a2; let _: &(u64) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(std::option::Option<causet::collect::TlsOptions>) = a6; let _: &(std::option::Option<causet::collect::ClusterOptions>) = a7; let _: &(std::vec::Vec<causet::pipeline::CheckOptions>) = a8; let _: &(causet::detect::Settings) = a9; let _: &(std::time::Duration) = a10; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::CollectOptions>(); } }
#[cfg(feature = "collect")] use causet::collect::Collector as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Collector) { if let causet::collect::Collector { options: a0, hosts: a1, upload_timeout: a2, peer_issuers: a3, peer_identity: a4, .. } = x { let _: &(causet::collect::CollectOptions) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::time::Duration) = a2; let _: &(std::option::Option<std::path::PathBuf>) = a3; let _: &(std::option::Option<(std::path::PathBuf, std::path::PathBuf)>) = a4; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::Collector>(); } }
#[cfg(feature = "collect")] pin! { fn f(a0: causet::collect::CollectOptions) -> causet::collect::Collector { <causet::collect::Collector>::new(a0) } }
#[cfg(feature = "collect")] pin! { fn f(a0: &causet::collect::Collector, a1: &causet::pipeline::Context, a2: &causet::collect::Publish, a3: impl std::ops::FnOnce(&causet::collect::Addresses)) { let _: std::result::Result<(), std::string::String> = <causet::collect::Collector>::run(a0, a1, a2, a3); } }
#[cfg(feature = "collect")] use causet::collect::DOCUMENTATION as _;
#[cfg(feature = "collect")] pin! { fn f() { let _ = &causet::collect::DOCUMENTATION; } }
#[cfg(feature = "collect")] use causet::collect::Durability as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Memory { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Os { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Disk { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { match x { causet::collect::Durability::Memory { .. } | causet::collect::Durability::Os { .. } | causet::collect::Durability::Disk { .. } => {} } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::Durability>(); } }
#[cfg(feature = "collect")] use causet::collect::Publish as _;
#[cfg(feature = "collect")] use causet::collect::Route as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::TraceId { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::Service { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::Time { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::ConsistentHash { } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { match x { causet::collect::Route::TraceId { .. } | causet::collect::Route::Service { .. } | causet::collect::Route::Time { .. } | causet::collect::Route::ConsistentHash { .. } => {} } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::Route>(); } }
#[cfg(feature = "collect")] use causet::collect::StoreOptions as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::StoreOptions) { if let causet::collect::StoreOptions { folder: a0, durability: a1, segment_bytes: a2, segment_age: a3, keep_age: a4, keep_bytes: a5, } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::collect::Durability) = a1; let _: &(u64) = a2; let _: &(std::time::Duration) = a3; let _: &(std::option::Option<std::time::Duration>) = a4; let _: &(std::option::Option<u64>) = a5; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::StoreOptions>(); } }
#[cfg(feature = "collect")] pin! { fn f(a0: impl std::convert::Into<std::path::PathBuf>) -> causet::collect::StoreOptions { <causet::collect::StoreOptions>::new(a0) } }
#[cfg(feature = "collect")] use causet::collect::TlsOptions as _;
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::TlsOptions) { if let causet::collect::TlsOptions { certificate: a0, key: a1, clients: a2, } = x { let _: &(std::path::PathBuf) = a0; let _: &(std::path::PathBuf) = a1; let _: &(std::option::Option<std::path::PathBuf>) = a2; } } }
#[cfg(feature = "collect")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::collect::TlsOptions>(); } }
#[cfg(feature = "collect")] use causet::collect::collect as _;
#[cfg(feature = "collect")] pin! { fn f(a0: &causet::collect::CollectOptions, a1: &causet::pipeline::Context, a2: &causet::collect::Publish, a3: impl std::ops::FnOnce(&causet::collect::Addresses)) -> std::result::Result<(), std::string::String> { causet::collect::collect(a0, a1, a2, a3) } }
use causet::compare as _;
use causet::compare::Calls as _;
pin! { fn f(x: &causet::compare::Calls) { if let causet::compare::Calls { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::compare::Calls>(); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: impl std::ops::Fn(usize) -> bool) -> causet::compare::Calls { <causet::compare::Calls>::new(a0, a1, a2) } }
use causet::compare::changes as _;
pin! { fn f(a0: &causet::compare::Calls, a1: &causet::compare::Calls) -> causet::outcome::Changes { causet::compare::changes(a0, a1) } }
use causet::compare::distinctions as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> std::vec::Vec<causet::outcome::Distinction> { causet::compare::distinctions(a0, a1) } }
use causet::config as _;
use causet::config::Analyze as _;
pin! { fn f(x: &causet::config::Analyze) { if let causet::config::Analyze { fail_on: a0, detectors: a1, } = x { let _: &(std::option::Option<causet::outcome::Severity>) = a0; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, causet::config::DetectorConfig>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Analyze>(); } }
use causet::config::Check as _;
pin! { fn f(x: &causet::config::Check) { if let causet::config::Check { name: a0, inputs: a1, model: a2, model_option: a3, property: a4, key: a5, shrink: a6, lenient: a7, clock_uncertainty: a8, timeout: a9, max_memory: a10, max_steps: a11, fail_on: a12, } = x { let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a0; let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a1; let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a2; let _: &(std::collections::BTreeMap<std::string::String, toml::Spanned<toml::value::Value>>) = a3; let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a4; let _: &(causet::config::KeyOption) = a5; let _: &(causet::config::ShrinkOption) = a6; let _: &(bool) = a7; let _: &(std::option::Option<causet::units::ClockDifference>) = a8; let _: &(std::option::Option<causet::units::Duration>) = a9; let _: &(std::option::Option<causet::units::Size>) = a10; let _: &(std::option::Option<u64>) = a11; let _: &(causet::config::FailOn) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Check>(); } }
use causet::config::Config as _;
pin! { fn f(x: &causet::config::Config) { if let causet::config::Config { ignore: a0, traces: a1, analyze: a2, checks: a3, expectations: a4, collect: a5, extract: a6, suppressions: a7, } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(causet::config::Traces) = a1; let _: &(std::option::Option<causet::config::Analyze>) = a2; let _: &(std::vec::Vec<causet::config::Check>) = a3; let _: &(std::vec::Vec<causet::config::Expect>) = a4; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, toml::Spanned<toml::value::Value>>) = a5; let _: &(causet::config::Extract) = a6; let _: &(std::vec::Vec<causet::config::Suppress>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Config>(); } }
use causet::config::Consensus as _;
pin! { fn f(x: &causet::config::Consensus) { if let causet::config::Consensus { candidate: a0, elected: a1, deposed: a2, committed: a3, acknowledged: a4, term: a5, index: a6, node: a7, } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(std::option::Option<std::string::String>) = a6; let _: &(std::option::Option<std::string::String>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Consensus>(); } }
pin! { fn f(a0: &causet::config::Consensus) { <causet::config::Consensus>::names(a0); } }
use causet::config::Detector as _;
use causet::config::DetectorConfig as _;
pin! { fn f(x: &causet::config::DetectorConfig) { if let causet::config::DetectorConfig { enabled: a0, severity: a1, thresholds: a2, } = x { let _: &(bool) = a0; let _: &(std::option::Option<causet::outcome::Severity>) = a1; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, f64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::DetectorConfig>(); } }
use causet::config::Expect as _;
pin! { fn f(x: &causet::config::Expect) { if let causet::config::Expect { name: a0, that: a1, } = x { let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a0; let _: &(toml::Spanned<std::string::String>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Expect>(); } }
use causet::config::Extract as _;
pin! { fn f(x: &causet::config::Extract) { if let causet::config::Extract { rule_sets: a0, rules: a1, consensus: a2, } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(std::vec::Vec<toml::Spanned<causet::config::RuleConfig>>) = a1; let _: &(causet::config::Consensus) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Extract>(); } }
use causet::config::FILE_NAME as _;
pin! { fn f() { let _ = &causet::config::FILE_NAME; } }
use causet::config::FailOn as _;
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Unknown { } = x { } } }
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Violated { } = x { } } }
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Never { } = x { } } }
pin! { fn f(x: &causet::config::FailOn) { match x { causet::config::FailOn::Unknown { .. } | causet::config::FailOn::Violated { .. } | causet::config::FailOn::Never { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::FailOn>(); } }
use causet::config::Incomplete as _;
pin! { fn f(x: &causet::config::Incomplete) { if let causet::config::Incomplete::Fail { } = x { } } }
pin! { fn f(x: &causet::config::Incomplete) { if let causet::config::Incomplete::Warn { } = x { } } }
pin! { fn f(x: &causet::config::Incomplete) { match x { causet::config::Incomplete::Fail { .. } | causet::config::Incomplete::Warn { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Incomplete>(); } }
use causet::config::Key as _;
use causet::config::KeyOption as _;
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::Auto { } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::Tuple { } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::None { } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { match x { causet::config::KeyOption::Auto { .. } | causet::config::KeyOption::Tuple { .. } | causet::config::KeyOption::None { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + clap::ValueEnum + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::KeyOption>(); } }
use causet::config::Kind as _;
use causet::config::Level as _;
use causet::config::Loaded as _;
pin! { fn f(x: &causet::config::Loaded) { if let causet::config::Loaded { path: a0, config: a1, history: a2, spans: a3, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::config::Config) = a1; let _: &(causet::formats::HistoryMapping) = a2; let _: &(causet::formats::SpanMapping) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Loaded>(); } }
pin! { fn f(a0: &causet::config::Loaded, a1: usize) { let _: bool = <causet::config::Loaded>::merges(a0, a1); } }
pin! { fn f(a0: &causet::config::Loaded) { let _: &std::path::Path = <causet::config::Loaded>::folder(a0); } }
pin! { fn f(a0: &causet::config::Loaded, a1: &std::ops::Range<usize>) { let _: std::string::String = <causet::config::Loaded>::position(a0, a1); } }
pin! { fn f(a0: &causet::config::Loaded, a1: &std::ops::Range<usize>) { let _: u64 = <causet::config::Loaded>::line(a0, a1); } }
pin! { fn f(a0: &causet::config::Loaded, a1: &std::ops::Range<usize>, a2: impl std::convert::Into<std::string::String>) { let _: causet::outcome::InputError = <causet::config::Loaded>::error(a0, a1, a2); } }
pin! { fn f(a0: &causet::config::Loaded, a1: &toml::Spanned<std::string::String>, a2: usize, a3: &str) { let _: causet::outcome::InputError = <causet::config::Loaded>::error_within(a0, a1, a2, a3); } }
use causet::config::Rule as _;
use causet::config::RuleConfig as _;
pin! { fn f(x: &causet::config::RuleConfig) { if let causet::config::RuleConfig { name: a0, optional: a1, span: a2, service: a3, kind: a4, attributes: a5, f: a6, key: a7, input: a8, output: a9, status: a10, process: a11, } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(bool) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::config::SpanKindName>) = a4; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a5; let _: &(std::string::String) = a6; let _: &(std::option::Option<std::string::String>) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::option::Option<std::string::String>) = a9; let _: &(std::option::Option<std::string::String>) = a10; let _: &(std::option::Option<std::string::String>) = a11; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::RuleConfig>(); } }
use causet::config::SCHEMA as _;
pin! { fn f() { let _ = &causet::config::SCHEMA; } }
use causet::config::Shrink as _;
use causet::config::ShrinkOption as _;
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Off { } = x { } } }
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Auto { } = x { } } }
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Full { } = x { } } }
pin! { fn f(x: &causet::config::ShrinkOption) { match x { causet::config::ShrinkOption::Off { .. } | causet::config::ShrinkOption::Auto { .. } | causet::config::ShrinkOption::Full { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::ShrinkOption>(); } }
use causet::config::SpanKindName as _;
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Internal { } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Server { } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Client { } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Producer { } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Consumer { } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { match x { causet::config::SpanKindName::Internal { .. } | causet::config::SpanKindName::Server { .. } | causet::config::SpanKindName::Client { .. } | causet::config::SpanKindName::Producer { .. } | causet::config::SpanKindName::Consumer { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::SpanKindName>(); } }
pin! { fn f() { let _ = &<causet::config::SpanKindName>::ALL; } }
pin! { fn f(a0: causet::config::SpanKindName) { let _: &'static str = <causet::config::SpanKindName>::id(a0); } }
use causet::config::Suppress as _;
pin! { fn f(x: &causet::config::Suppress) { if let causet::config::Suppress { rule: a0, service: a1, operation: a2, input: a3, reason: a4, until: a5, } = x { let _: &(toml::Spanned<std::string::String>) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(toml::Spanned<std::string::String>) = a4; let _: &(std::option::Option<toml::Spanned<toml::value::Value>>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Suppress>(); } }
use causet::config::TEMPLATE as _;
pin! { fn f() { let _ = &causet::config::TEMPLATE; } }
use causet::config::Traces as _;
pin! { fn f(x: &causet::config::Traces) { if let causet::config::Traces { inputs: a0, incomplete: a1, } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(causet::config::Incomplete) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::config::Traces>(); } }
use causet::config::find as _;
pin! { fn f(a0: &std::path::Path) -> std::option::Option<std::path::PathBuf> { causet::config::find(a0) } }
use causet::config::load as _;
pin! { fn f(a0: &std::path::Path) -> std::result::Result<causet::config::Loaded, causet::outcome::InputError> { causet::config::load(a0) } }
use causet::config::parse as _;
pin! { fn f(a0: &std::path::Path, a1: std::string::String) -> std::result::Result<causet::config::Loaded, causet::outcome::InputError> { causet::config::parse(a0, a1) } }
use causet::detect as _;
use causet::detect::ALL as _;
pin! { fn f() { let _ = &causet::detect::ALL; } }
use causet::detect::CONSENSUS_TERMS as _;
pin! { fn f() { let _ = &causet::detect::CONSENSUS_TERMS; } }
use causet::detect::ConsensusTerm as _;
pin! { fn f(x: &causet::detect::ConsensusTerm) { if let causet::detect::ConsensusTerm { id: a0, names: a1, } = x { let _: &(&'static str) = a0; let _: &(&'static [&'static str]) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::ConsensusTerm>(); } }
use causet::detect::Detector as _;
pin! { fn f(x: &causet::detect::Detector) { if let causet::detect::Detector { entry: a0, thresholds: a1, tally: a2, reference: a3, judge: a4, } = x { let _: &(causet::registry::Entry) = a0; let _: &(&'static [causet::detect::Threshold]) = a1; let _: &(fn(&causet::detect::View<'_>, &causet::detect::Thresholds) -> causet::detect::Tally) = a2; let _: &(std::option::Option<causet::detect::ReferenceTally>) = a3; let _: &(fn(&causet::detect::Tally, &causet::detect::Tally, &causet::detect::Thresholds) -> std::vec::Vec<causet::outcome::Finding>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Detector>(); } }
use causet::detect::Knob as _;
use causet::detect::Knobs as _;
use causet::detect::ReferenceTally as _;
use causet::detect::Settings as _;
pin! { fn f(x: &causet::detect::Settings) { if let causet::detect::Settings { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Settings>(); } }
pin! { fn f(a0: &mut causet::detect::Settings, a1: &str, a2: &str, a3: f64) { let _: std::result::Result<(), std::string::String> = <causet::detect::Settings>::set(a0, a1, a2, a3); } }
pin! { fn f(a0: &mut causet::detect::Settings, a1: &str) { let _: std::result::Result<(), std::string::String> = <causet::detect::Settings>::set_text(a0, a1); } }
pin! { fn f(a0: &mut causet::detect::Settings, a1: &str, a2: &str) { let _: std::result::Result<(), std::string::String> = <causet::detect::Settings>::set_consensus_name(a0, a1, a2); } }
pin! { fn f(a0: &causet::detect::Settings, a1: &causet::detect::Detector) { let _: causet::detect::Thresholds = <causet::detect::Settings>::of(a0, a1); } }
use causet::detect::Tallies as _;
pin! { fn f(x: &causet::detect::Tallies) { if let causet::detect::Tallies { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Tallies>(); } }
pin! { fn f(a0: &causet::detect::View<'_>, a1: &causet::detect::Settings) -> causet::detect::Tallies { <causet::detect::Tallies>::new(a0, a1) } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: impl std::ops::Fn(usize) -> bool) -> causet::detect::Tallies { <causet::detect::Tallies>::reference(a0, a1, a2) } }
pin! { fn f(a0: &mut causet::detect::Tallies, a1: causet::detect::Tallies) { <causet::detect::Tallies>::merge(a0, a1); } }
pin! { fn f(a0: &causet::detect::Tallies, a1: std::option::Option<&causet::detect::Tallies>, a2: &causet::detect::Settings) { let _: std::vec::Vec<causet::outcome::Finding> = <causet::detect::Tallies>::judge(a0, a1, a2); } }
use causet::detect::Tally as _;
pin! { fn f(x: &causet::detect::Tally) { if let causet::detect::Tally { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Tally>(); } }
pin! { fn f(a0: &mut causet::detect::Tally, a1: causet::detect::Tally) { <causet::detect::Tally>::merge(a0, a1); } }
use causet::detect::Threshold as _;
pin! { fn f(x: &causet::detect::Threshold) { if let causet::detect::Threshold { name: a0, default: a1, unit: a2, summary: a3, } = x { let _: &(&'static str) = a0; let _: &(f64) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Threshold>(); } }
use causet::detect::Thresholds as _;
pin! { fn f(x: &causet::detect::Thresholds) { if let causet::detect::Thresholds { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::Thresholds>(); } }
pin! { fn f(a0: &causet::detect::Thresholds, a1: &str) { let _: f64 = <causet::detect::Thresholds>::get(a0, a1); } }
use causet::detect::View as _;
pin! { fn f<'a>(x: &causet::detect::View<'a>) { if let causet::detect::View { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::View<'a>>(); } }
pin! { fn f<'a>(a0: &'a causet::store::SpanStore, a1: &'a causet::causal::CausalOutline, a2: &causet::detect::Settings) -> causet::detect::View<'a> { <causet::detect::View<'a>>::new(a0, a1, a2) } }
use causet::detect::by_id as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet::detect::Detector> { causet::detect::by_id(a0) } }
use causet::detect::consensus_services as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::detect::Settings) -> std::vec::Vec<std::string::String> { causet::detect::consensus_services(a0, a1) } }
use causet::detect::detect as _;
pin! { fn f(a0: &causet::detect::View<'_>, a1: std::option::Option<&causet::detect::Tallies>, a2: &causet::detect::Settings) -> std::vec::Vec<causet::outcome::Finding> { causet::detect::detect(a0, a1, a2) } }
use causet::detect::rank as _;
pin! { fn f(a0: &mut [causet::outcome::Finding]) { causet::detect::rank(a0) } }
use causet::external as _;
use causet::external::ModelProgram as _;
pin! { fn f(x: &causet::external::ModelProgram) { if let causet::external::ModelProgram { timeout: a1, .. } = x { let _: &(std::time::Duration) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::external::ModelProgram>(); } }
pin! { fn f() { let _ = &<causet::external::ModelProgram>::TIMEOUT; } }
pin! { fn f(a0: impl std::convert::Into<std::path::PathBuf>) -> causet::external::ModelProgram { <causet::external::ModelProgram>::python(a0) } }
pin! { fn f(a0: &str, a1: impl std::convert::Into<std::path::PathBuf>) -> causet::external::ModelProgram { <causet::external::ModelProgram>::command(a0, a1) } }
pin! { fn f(a0: &causet::external::ModelProgram) { let _: std::string::String = <causet::external::ModelProgram>::name(a0); } }
use causet::extract as _;
use causet::extract::Extracted as _;
pin! { fn f(x: &causet::extract::Extracted) { if let causet::extract::Extracted { history: a0, spans: a1, refused: a2, blind: a3, idle: a4, conflict: a5, } = x { let _: &(causet_checkers::history::History) = a0; let _: &(std::vec::Vec<u32>) = a1; let _: &(std::vec::Vec<(usize, std::string::String)>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<(usize, std::string::String, std::string::String)>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::extract::Extracted>(); } }
use causet::extract::RULE_SETS as _;
pin! { fn f() { let _ = &causet::extract::RULE_SETS; } }
use causet::extract::Rule as _;
pin! { fn f(x: &causet::extract::Rule) { if let causet::extract::Rule { name: a0, is_optional: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::extract::Rule>(); } }
pin! { fn f(a0: &causet::extract::RuleText) -> std::result::Result<causet::extract::Rule, (usize, std::string::String)> { <causet::extract::Rule>::new(a0) } }
use causet::extract::RuleSet as _;
pin! { fn f(x: &causet::extract::RuleSet) { if let causet::extract::RuleSet { entry: a0, .. } = x { let _: &(causet::registry::Entry) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::extract::RuleSet>(); } }
use causet::extract::RuleText as _;
pin! { fn f(x: &causet::extract::RuleText) { if let causet::extract::RuleText { name: a0, is_optional: a1, span: a2, service: a3, kind: a4, attributes: a5, templates: a6, } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a5; let _: &([std::option::Option<std::string::String>; 6]) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::extract::RuleText>(); } }
use causet::extract::TEMPLATES as _;
pin! { fn f() { let _ = &causet::extract::TEMPLATES; } }
use causet::extract::count as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: impl std::ops::Fn(causet::store::StoredSpan<'_>) -> bool) -> u64 { causet::extract::count(a0, a1) } }
use causet::extract::extract as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &[causet::extract::Rule], a2: impl std::ops::Fn(&str) -> std::option::Option<causet_checkers::history::Value>) -> causet::extract::Extracted { causet::extract::extract(a0, a1, a2) } }
use causet::extract::rule_set as _;
pin! { fn f(a0: &str) -> std::option::Option<std::vec::Vec<causet::extract::RuleText>> { causet::extract::rule_set(a0) } }
use causet::formats as _;
use causet::formats::ALL as _;
pin! { fn f() { let _ = &causet::formats::ALL; } }
use causet::formats::Format as _;
pin! { fn f(x: &causet::formats::Format) { if let causet::formats::Format { entry: a0, writes: a8, loses: a10, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::formats::Writes) = a8; let _: &(&'static [&'static str]) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Format>(); } }
pin! { fn f(a0: &causet::formats::Format) { let _: bool = <causet::formats::Format>::is_read(a0); } }
pin! { fn f(a0: &causet::formats::Format) { let _: bool = <causet::formats::Format>::has_traces(a0); } }
pin! { fn f(a0: &causet::formats::Format) { let _: bool = <causet::formats::Format>::is_written(a0); } }
pin! { fn f(a0: &causet::formats::Format, a1: &mut causet::formats::Source, a2: &mut causet::formats::Reading) { let _: std::io::Result<()> = <causet::formats::Format>::read(a0, a1, a2); } }
pin! { fn f(a0: &causet::formats::Format, a1: &causet::store::SpanStore, a2: &mut (dyn std::io::Write + std::marker::Send)) { let _: std::io::Result<()> = <causet::formats::Format>::write_spans(a0, a1, a2); } }
pin! { fn f(a0: &causet::formats::Format, a1: &causet_checkers::history::History, a2: &mut (dyn std::io::Write)) { let _: std::io::Result<()> = <causet::formats::Format>::write_history(a0, a1, a2); } }
use causet::formats::HEAD as _;
pin! { fn f() { let _ = &causet::formats::HEAD; } }
use causet::formats::HistoryMapping as _;
pin! { fn f(x: &causet::formats::HistoryMapping) { if let causet::formats::HistoryMapping { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::HistoryMapping>(); } }
pin! { fn f(a0: causet::formats::HistoryMapping) { let _: causet::formats::HistoryMapping = <causet::formats::HistoryMapping>::ordered_by_time(a0); } }
pin! { fn f(a0: &causet::formats::HistoryMapping) { let _: std::string::String = <causet::formats::HistoryMapping>::to_toml(a0); } }
use causet::formats::Ignored as _;
pin! { fn f(x: &causet::formats::Ignored) { if let causet::formats::Ignored { logs: a0, metrics: a1, nemesis: a2, duplicates: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Ignored>(); } }
pin! { fn f(a0: &mut causet::formats::Ignored, a1: causet::formats::Ignored) { <causet::formats::Ignored>::add(a0, a1); } }
pin! { fn f(a0: causet::formats::Ignored) { let _: u64 = <causet::formats::Ignored>::total(a0); } }
use causet::formats::InputLimits as _;
pin! { fn f(x: &causet::formats::InputLimits) { if let causet::formats::InputLimits { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::InputLimits>(); } }
pin! { fn f(a0: &mut causet::formats::InputLimits, a1: &str) { let _: std::result::Result<(), std::string::String> = <causet::formats::InputLimits>::set(a0, a1); } }
use causet::formats::KeyMode as _;
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::Auto { } = x { } } }
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::Tuple { } = x { } } }
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::None { } = x { } } }
pin! { fn f(x: &causet::formats::KeyMode) { match x { causet::formats::KeyMode::Auto { .. } | causet::formats::KeyMode::Tuple { .. } | causet::formats::KeyMode::None { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::KeyMode>(); } }
use causet::formats::ReadOptions as _;
pin! { fn f(x: &causet::formats::ReadOptions) { if let causet::formats::ReadOptions { limits: a0, mapping: a1, spans: a2, merges: a3, unknown_fields: a8, ignored_fields: a9, .. } = x { let _: &(causet::formats::InputLimits) = a0; let _: &(causet::formats::HistoryMapping) = a1; let _: &(causet::formats::SpanMapping) = a2; let _: &(bool) = a3; let _: &(causet::formats::UnknownFields) = a8; let _: &(std::vec::Vec<std::string::String>) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::ReadOptions>(); } }
use causet::formats::Reading as _;
pin! { fn f(x: &causet::formats::Reading) { if let causet::formats::Reading { spans: a0, history: a1, skipped: a2, ignored: a3, sessions: a4, key_mode: a5, log_regex: a6, } = x { let _: &(causet::store::StoreBuilder) = a0; let _: &(causet_checkers::history::HistoryBuilder) = a1; let _: &(causet::formats::Skipped) = a2; let _: &(causet::formats::Ignored) = a3; let _: &(causet::formats::KeyMode) = a5; let _: &(std::option::Option<regex::Regex>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Reading>(); } }
use causet::formats::Skip as _;
pin! { fn f(x: &causet::formats::Skip) { if let causet::formats::Skip { position: a0, reason: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Skip>(); } }
use causet::formats::Skipped as _;
pin! { fn f(x: &causet::formats::Skipped) { if let causet::formats::Skipped { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Skipped>(); } }
pin! { fn f() { let _ = &<causet::formats::Skipped>::KEPT; } }
pin! { fn f(a0: &mut causet::formats::Skipped, a1: impl std::convert::Into<std::string::String>, a2: impl std::convert::Into<std::string::String>) { <causet::formats::Skipped>::push(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::formats::Skipped, a1: causet::formats::Skipped) { <causet::formats::Skipped>::append(a0, a1); } }
pin! { fn f(a0: &mut causet::formats::Skipped, a1: impl std::ops::Fn(&str) -> std::string::String) { <causet::formats::Skipped>::map_positions(a0, a1); } }
pin! { fn f(a0: &causet::formats::Skipped) { let _: &[causet::formats::Skip] = <causet::formats::Skipped>::first(a0); } }
pin! { fn f(a0: &causet::formats::Skipped) { let _: u64 = <causet::formats::Skipped>::total(a0); } }
pin! { fn f(a0: &causet::formats::Skipped) { let _: bool = <causet::formats::Skipped>::is_empty(a0); } }
use causet::formats::Source as _;
pin! { fn f(x: &causet::formats::Source) { if let causet::formats::Source { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::io::Read + std::marker::Send + std::marker::Unpin>() {} has::<causet::formats::Source>(); } }
pin! { fn f(a0: &std::path::Path) -> std::io::Result<causet::formats::Source> { <causet::formats::Source>::open(a0) } }
pin! { fn f(a0: std::boxed::Box<dyn std::io::BufRead + std::marker::Send>) -> std::io::Result<causet::formats::Source> { <causet::formats::Source>::new(a0) } }
pin! { fn f(a0: causet::formats::Source, a1: std::sync::Arc<causet::formats::ReadOptions>) { let _: causet::formats::Source = <causet::formats::Source>::with_options(a0, a1); } }
pin! { fn f(a0: impl std::convert::Into<std::vec::Vec<u8>>) -> causet::formats::Source { <causet::formats::Source>::plain(a0) } }
pin! { fn f(a0: impl std::convert::Into<std::vec::Vec<u8>>) -> causet::formats::Source { <causet::formats::Source>::memory(a0) } }
pin! { fn f(a0: &mut causet::formats::Source, a1: usize) { let _: std::io::Result<std::vec::Vec<u8>> = <causet::formats::Source>::peek(a0, a1); } }
pin! { fn f(a0: &mut causet::formats::Source, a1: &[u8]) { <causet::formats::Source>::unread(a0, a1); } }
pin! { fn f(a0: &mut causet::formats::Source, a1: std::boxed::Box<dyn std::ops::FnMut(u64) -> bool + std::marker::Send>) { <causet::formats::Source>::watch(a0, a1); } }
pin! { fn f(a0: &mut causet::formats::Source, a1: std::path::PathBuf) { <causet::formats::Source>::set_sequel(a0, a1); } }
pin! { fn f(a0: &mut causet::formats::Source) { let _: std::option::Option<&mut causet::formats::Source> = <causet::formats::Source>::sequel(a0); } }
pin! { fn f(a0: &mut causet::formats::Source) { let _: std::option::Option<&mut causet::formats::Source> = <causet::formats::Source>::plain_sequel(a0); } }
pin! { fn f(a0: &mut causet::formats::Source) { <causet::formats::Source>::forget_sequel(a0); } }
pin! { fn f(a0: &mut causet::formats::Source) { let _: std::option::Option<causet::formats::Source> = <causet::formats::Source>::take_sequel(a0); } }
pin! { fn f(a0: &mut causet::formats::Source, a1: usize) { let _: std::io::Result<std::vec::Vec<u8>> = <causet::formats::Source>::pass(a0, a1); } }
pin! { fn f(a0: &causet::formats::Source) { let _: u64 = <causet::formats::Source>::offset(a0); } }
pin! { fn f(a0: &causet::formats::Source) { let _: std::option::Option<&(u64, std::string::String)> = <causet::formats::Source>::damage(a0); } }
use causet::formats::SpanMapping as _;
pin! { fn f(x: &causet::formats::SpanMapping) { if let causet::formats::SpanMapping { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::SpanMapping>(); } }
pin! { fn f(a0: &causet::formats::SpanMapping) { let _: std::string::String = <causet::formats::SpanMapping>::to_toml(a0); } }
use causet::formats::UnknownFields as _;
pin! { fn f(x: &causet::formats::UnknownFields) { if let causet::formats::UnknownFields::Warn { } = x { } } }
pin! { fn f(x: &causet::formats::UnknownFields) { if let causet::formats::UnknownFields::Deny { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::UnknownFields>(); } }
use causet::formats::Writes as _;
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Nothing { } = x { } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Spans { 0: a0, } = x { let _: &(fn(&causet::store::SpanStore, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::History { 0: a0, } = x { let _: &(fn(&causet_checkers::history::History, &mut (dyn std::io::Write)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Order { 0: a0, } = x { let _: &(fn(&mut (dyn std::iter::Iterator<Item = causet::store::OrderedEvent<'_>>), &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Picture { 0: a0, } = x { let _: &(fn(&causet::store::SpanStore, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Graph { 0: a0, } = x { let _: &(fn(&causet::store::Drawing, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Flames { 0: a0, } = x { let _: &(fn(&causet::store::Flames, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { match x { causet::formats::Writes::Nothing { .. } | causet::formats::Writes::Spans { .. } | causet::formats::Writes::History { .. } | causet::formats::Writes::Order { .. } | causet::formats::Writes::Picture { .. } | causet::formats::Writes::Graph { .. } | causet::formats::Writes::Flames { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::Writes>(); } }
use causet::formats::by_id as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet::formats::Format> { causet::formats::by_id(a0) } }
use causet::formats::export_request as _;
use causet::formats::export_request::ExportRequest as _;
pin! { fn f(x: &causet::formats::export_request::ExportRequest) { if let causet::formats::export_request::ExportRequest { spans: a0, rejected: a1, reason: a2, message: a3, } = x { let _: &(causet::store::SpanStore) = a0; let _: &(u64) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::vec::Vec<u8>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::export_request::ExportRequest>(); } }
use causet::formats::export_request::Signal as _;
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Traces { } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Metrics { } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Logs { } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { match x { causet::formats::export_request::Signal::Traces { .. } | causet::formats::export_request::Signal::Metrics { .. } | causet::formats::export_request::Signal::Logs { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::export_request::Signal>(); } }
use causet::formats::export_request::Wire as _;
pin! { fn f(x: &causet::formats::export_request::Wire) { if let causet::formats::export_request::Wire::Protobuf { } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Wire) { if let causet::formats::export_request::Wire::Json { } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Wire) { match x { causet::formats::export_request::Wire::Protobuf { .. } | causet::formats::export_request::Wire::Json { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::export_request::Wire>(); } }
use causet::formats::export_request::count_items as _;
pin! { fn f(a0: &[u8], a1: causet::formats::export_request::Wire, a2: causet::formats::export_request::Signal) -> std::result::Result<u64, std::string::String> { causet::formats::export_request::count_items(a0, a1, a2) } }
use causet::formats::export_request::decode_traces as _;
pin! { fn f(a0: std::vec::Vec<u8>, a1: causet::formats::export_request::Wire) -> std::result::Result<causet::formats::export_request::ExportRequest, std::string::String> { causet::formats::export_request::decode_traces(a0, a1) } }
use causet::formats::export_request::encode as _;
pin! { fn f(a0: &causet::store::SpanStore) -> std::vec::Vec<u8> { causet::formats::export_request::encode(a0) } }
use causet::formats::input as _;
use causet::formats::input::HIDDEN as _;
pin! { fn f() { let _ = &causet::formats::input::HIDDEN; } }
use causet::formats::input::IgnoreRules as _;
pin! { fn f(x: &causet::formats::input::IgnoreRules) { if let causet::formats::input::IgnoreRules { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::input::IgnoreRules>(); } }
pin! { fn f(a0: &mut causet::formats::input::IgnoreRules, a1: &str) { let _: std::result::Result<(), std::string::String> = <causet::formats::input::IgnoreRules>::add(a0, a1); } }
pin! { fn f(a0: causet::formats::input::IgnoreRules) { let _: causet::formats::input::IgnoreRules = <causet::formats::input::IgnoreRules>::except_named(a0); } }
pin! { fn f(a0: &causet::formats::input::IgnoreRules, a1: &causet::formats::input::IgnoreRules) { let _: causet::formats::input::IgnoreRules = <causet::formats::input::IgnoreRules>::and(a0, a1); } }
pin! { fn f(a0: &causet::formats::input::IgnoreRules, a1: &std::path::Path, a2: bool) { let _: std::option::Option<&str> = <causet::formats::input::IgnoreRules>::rule(a0, a1, a2); } }
use causet::formats::input::InputPlace as _;
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Stdin { } = x { } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Memory { name: a0, bytes: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::sync::Arc<[u8]>) = a1; } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::File { path: a0, named: a1, goes_on: a2, } = x { let _: &(std::path::PathBuf) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Ignored { path: a0, rule: a1, } = x { let _: &(std::path::PathBuf) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { match x { causet::formats::input::InputPlace::Stdin { .. } | causet::formats::input::InputPlace::Memory { .. } | causet::formats::input::InputPlace::File { .. } | causet::formats::input::InputPlace::Ignored { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::input::InputPlace>(); } }
pin! { fn f(a0: &causet::formats::input::InputPlace) { let _: std::string::String = <causet::formats::input::InputPlace>::name(a0); } }
use causet::formats::input::Loaded as _;
pin! { fn f(x: &causet::formats::input::Loaded) { if let causet::formats::input::Loaded { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::convert::From<causet::outcome::InputAccount> + std::default::Default>() {} has::<causet::formats::input::Loaded>(); } }
use causet::formats::input::Loading as _;
pin! { fn f<'a>(x: &causet::formats::input::Loading<'a>) { if let causet::formats::input::Loading { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized>() {} has::<causet::formats::input::Loading<'a>>(); } }
use causet::formats::input::Place as _;
use causet::formats::input::RotatedStream as _;
pin! { fn f(x: &causet::formats::input::RotatedStream) { if let causet::formats::input::RotatedStream { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::marker::Send + std::marker::Unpin>() {} has::<causet::formats::input::RotatedStream>(); } }
use causet::formats::input::Stream as _;
use causet::formats::input::again as _;
use causet::formats::input::continuation as _;
pin! { fn f(a0: &[causet::formats::input::InputPlace]) -> std::vec::Vec<std::path::PathBuf> { causet::formats::input::continuation(a0) } }
use causet::formats::input::expand as _;
pin! { fn f(a0: &[std::string::String], a1: &causet::formats::input::IgnoreRules, a2: &(dyn std::ops::Fn() -> bool)) -> (std::vec::Vec<causet::formats::input::InputPlace>, std::vec::Vec<causet::outcome::InputError>) { causet::formats::input::expand(a0, a1, a2) } }
use causet::formats::input::is_backend as _;
pin! { fn f(a0: &str) -> bool { causet::formats::input::is_backend(a0) } }
use causet::formats::input::is_compressed as _;
pin! { fn f(a0: &std::path::Path) -> bool { causet::formats::input::is_compressed(a0) } }
use causet::formats::input::is_damaged_part_of_store as _;
pin! { fn f(a0: &causet::formats::input::InputPlace, a1: &causet::outcome::InputAccount) -> bool { causet::formats::input::is_damaged_part_of_store(a0, a1) } }
use causet::formats::input::jepsen_run as _;
use causet::formats::input::load as _;
pin! { fn f(a0: &causet::formats::input::InputPlace, a1: &[std::path::PathBuf], a2: &mut causet::formats::input::RotatedStream, a3: std::option::Option<&'static causet::formats::Format>, a4: &mut causet::formats::Reading, a5: std::boxed::Box<dyn std::ops::FnMut(u64) -> bool + std::marker::Send>) -> std::result::Result<std::option::Option<causet::outcome::InputAccount>, causet::outcome::InputError> { causet::formats::input::load(a0, a1, a2, a3, a4, a5) } }
use causet::formats::input::load_all as _;
pin! { fn f(a0: &causet::formats::input::InputPlace, a1: &[std::path::PathBuf], a2: &mut causet::formats::input::RotatedStream, a3: &causet::formats::input::Loading<'_>, a4: &mut causet::formats::Reading, a5: std::boxed::Box<dyn std::ops::FnMut(u64) -> bool + std::marker::Send>) -> (std::vec::Vec<causet::formats::input::Loaded>, std::vec::Vec<causet::outcome::InputError>) { causet::formats::input::load_all(a0, a1, a2, a3, a4, a5) } }
use causet::formats::input::not_a_glob as _;
pin! { fn f(a0: &str) -> std::option::Option<std::string::String> { causet::formats::input::not_a_glob(a0) } }
use causet::formats::input::recorded as _;
pin! { fn f(a0: &std::path::Path) -> std::option::Option<&'static str> { causet::formats::input::recorded(a0) } }
use causet::formats::journal as _;
use causet::formats::journal::JournalEvent as _;
pin! { fn f(x: &causet::formats::journal::JournalEvent) { if let causet::formats::journal::JournalEvent { order: a0, time_ns: a1, is_send: a2, message: a3, from: a4, to: a5, kind: a6, number: a7, in_reply_to: a8, values: a9, content: a10, .. } = x { let _: &(i64) = a0; let _: &(i64) = a1; let _: &(bool) = a2; let _: &(i64) = a3; let _: &(std::rc::Rc<str>) = a4; let _: &(std::rc::Rc<str>) = a5; let _: &(std::rc::Rc<str>) = a6; let _: &(std::option::Option<i64>) = a7; let _: &(std::option::Option<i64>) = a8; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a9; let _: &(std::string::String) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::journal::JournalEvent>(); } }
pin! { fn f(a0: &causet::formats::journal::JournalEvent) { let _: bool = <causet::formats::journal::JournalEvent>::is_from_client(a0); } }
pin! { fn f(a0: &causet::formats::journal::JournalEvent) { let _: bool = <causet::formats::journal::JournalEvent>::is_to_client(a0); } }
use causet::formats::journal::parse as _;
pin! { fn f(a0: &[u8]) -> (std::vec::Vec<causet::formats::journal::JournalEvent>, std::option::Option<std::string::String>) { causet::formats::journal::parse(a0) } }
use causet::formats::json_text as _;
pin! { fn f(a0: &causet_checkers::history::Value) -> std::string::String { causet::formats::json_text(a0) } }
use causet::formats::json_value as _;
pin! { fn f(a0: &str) -> std::option::Option<causet_checkers::history::Value> { causet::formats::json_value(a0) } }
use causet::formats::log_regex as _;
pin! { fn f(a0: &str) -> std::result::Result<regex::Regex, std::string::String> { causet::formats::log_regex(a0) } }
use causet::formats::recognise as _;
pin! { fn f(a0: &[u8]) -> std::option::Option<&'static causet::formats::Format> { causet::formats::recognise(a0) } }
use causet::formats::sidenotes as _;
use causet::formats::sidenotes::Sidenotes as _;
pin! { fn f(x: &causet::formats::sidenotes::Sidenotes) { if let causet::formats::sidenotes::Sidenotes { faults: a0, has_all_faults: a1, servers_are_presumed: a2, .. } = x { let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::formats::sidenotes::Sidenotes>(); } }
pin! { fn f(a0: &mut causet::formats::Source, a1: bool) -> std::io::Result<causet::formats::sidenotes::Sidenotes> { <causet::formats::sidenotes::Sidenotes>::read(a0, a1) } }
pin! { fn f(a0: &causet::formats::sidenotes::Sidenotes, a1: &str, a2: std::option::Option<i64>) { let _: std::option::Option<&str> = <causet::formats::sidenotes::Sidenotes>::server(a0, a1, a2); } }
pin! { fn f(a0: &causet::formats::sidenotes::Sidenotes, a1: &str, a2: i64) { let _: std::option::Option<u64> = <causet::formats::sidenotes::Sidenotes>::span(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::formats::sidenotes::Sidenotes, a1: std::vec::Vec<std::string::String>) { <causet::formats::sidenotes::Sidenotes>::presume_servers(a0, a1); } }
use causet::gate as _;
use causet::gate::DOCUMENTATION as _;
pin! { fn f() { let _ = &causet::gate::DOCUMENTATION; } }
use causet::gate::Expectation as _;
use causet::gate::Expression as _;
pin! { fn f(x: &causet::gate::Expression) { if let causet::gate::Expression { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::Expression>(); } }
use causet::gate::baseline as _;
use causet::gate::baseline::Baseline as _;
use causet::gate::baseline::Entry as _;
use causet::gate::baseline::FILE_NAME as _;
pin! { fn f() { let _ = &causet::gate::baseline::FILE_NAME; } }
use causet::gate::baseline::KnownIssues as _;
pin! { fn f(x: &causet::gate::baseline::KnownIssues) { if let causet::gate::baseline::KnownIssues { entries: a1, .. } = x { let _: &(std::vec::Vec<causet::outcome::Issue>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::baseline::KnownIssues>(); } }
pin! { fn f(a0: std::vec::Vec<causet::outcome::Issue>) -> causet::gate::baseline::KnownIssues { <causet::gate::baseline::KnownIssues>::new(a0) } }
pin! { fn f(a0: &causet::gate::baseline::KnownIssues) { let _: std::string::String = <causet::gate::baseline::KnownIssues>::text(a0); } }
pin! { fn f(a0: &causet::gate::baseline::KnownIssues, a1: &mut causet::outcome::Report) { let _: std::vec::Vec<causet::outcome::Issue> = <causet::gate::baseline::KnownIssues>::excuse(a0, a1); } }
use causet::gate::baseline::parse as _;
pin! { fn f(a0: &str, a1: &str) -> std::result::Result<causet::gate::baseline::KnownIssues, causet::outcome::InputError> { causet::gate::baseline::parse(a0, a1) } }
use causet::gate::baseline::stale_warnings as _;
pin! { fn f(a0: &str, a1: &[causet::outcome::Issue]) -> std::vec::Vec<causet::outcome::Warning> { causet::gate::baseline::stale_warnings(a0, a1) } }
use causet::gate::complete as _;
use causet::gate::complete::missing as _;
pin! { fn f(a0: &causet::store::SpanStore) -> std::option::Option<std::string::String> { causet::gate::complete::missing(a0) } }
use causet::gate::complete::missing_parents as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> std::vec::Vec<usize> { causet::gate::complete::missing_parents(a0, a1) } }
use causet::gate::contradictions as _;
pin! { fn f(a0: &[causet::gate::Expression]) -> std::vec::Vec<(usize, usize, std::string::String)> { causet::gate::contradictions(a0) } }
use causet::gate::judge as _;
pin! { fn f(a0: &causet::gate::Expression, a1: &causet::gate::judge::Subject<'_>) -> std::result::Result<causet::gate::judge::Judged, causet::gate::judge::SyntaxError> { causet::gate::judge(a0, a1) } }
use causet::gate::judge::Expectation as _;
use causet::gate::judge::Expression as _;
use causet::gate::judge::Judged as _;
pin! { fn f(x: &causet::gate::judge::Judged) { if let causet::gate::judge::Judged { answer: a0, detail: a1, exemplars: a2, } = x { let _: &(causet::outcome::Answer) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::judge::Judged>(); } }
use causet::gate::judge::Subject as _;
pin! { fn f<'a>(x: &causet::gate::judge::Subject<'a>) { if let causet::gate::judge::Subject { store: a0, graph: a1, findings: a2, violations: a3, missing: a4, } = x { let _: &(&'a causet::store::SpanStore) = a0; let _: &(&'a causet::causal::CausalGraph) = a1; let _: &(&'a [causet::outcome::Finding]) = a2; let _: &(std::option::Option<u64>) = a3; let _: &(std::option::Option<&'a [usize]>) = a4; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::judge::Subject<'a>>(); } }
use causet::gate::judge::SyntaxError as _;
use causet::gate::judge::Wrong as _;
use causet::gate::judge::contradictions as _;
use causet::gate::judge::judge as _;
use causet::gate::judge::parse as _;
pin! { fn f(a0: &str) -> std::result::Result<causet::gate::Expression, causet::gate::judge::SyntaxError> { causet::gate::judge::parse(a0) } }
use causet::gate::parse as _;
use causet::gate::rules as _;
use causet::gate::rules::rules as _;
pin! { fn f(a0: &causet::config::Loaded) -> std::result::Result<std::vec::Vec<causet::extract::Rule>, std::vec::Vec<causet::outcome::InputError>> { causet::gate::rules::rules(a0) } }
use causet::gate::suppress as _;
use causet::gate::suppress::Suppression as _;
pin! { fn f(x: &causet::gate::suppress::Suppression) { if let causet::gate::suppress::Suppression { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::suppress::Suppression>(); } }
use causet::gate::suppress::apply as _;
pin! { fn f(a0: &[causet::gate::suppress::Suppression], a1: &str, a2: jiff::civil::Date, a3: &mut causet::outcome::Report) { causet::gate::suppress::apply(a0, a1, a2, a3) } }
use causet::gate::suppress::suppressions as _;
pin! { fn f(a0: &causet::config::Loaded, a1: &[&str]) -> std::result::Result<std::vec::Vec<causet::gate::suppress::Suppression>, std::vec::Vec<causet::outcome::InputError>> { causet::gate::suppress::suppressions(a0, a1) } }
use causet::gate::syntax as _;
use causet::gate::syntax::Kind as _;
use causet::gate::syntax::Node as _;
pin! { fn f(x: &causet::gate::syntax::Node) { if let causet::gate::syntax::Node { at: a0, kind: a1, } = x { let _: &(usize) = a0; let _: &(causet::gate::syntax::NodeKind) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::syntax::Node>(); } }
use causet::gate::syntax::NodeKind as _;
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Or { 0: a0, } = x { let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::And { 0: a0, } = x { let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Not { 0: a0, } = x { let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Compare { 0: a0, 1: a1, 2: a2, } = x { let _: &(causet::gate::syntax::Operator) = a0; let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a1; let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a2; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Call { 0: a0, 1: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a1; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Text { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Number { 0: a0, 1: a1, } = x { let _: &(f64) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { match x { causet::gate::syntax::NodeKind::Or { .. } | causet::gate::syntax::NodeKind::And { .. } | causet::gate::syntax::NodeKind::Not { .. } | causet::gate::syntax::NodeKind::Compare { .. } | causet::gate::syntax::NodeKind::Call { .. } | causet::gate::syntax::NodeKind::Text { .. } | causet::gate::syntax::NodeKind::Number { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::syntax::NodeKind>(); } }
use causet::gate::syntax::Operator as _;
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Less { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::AtMost { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Greater { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::AtLeast { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Equal { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::NotEqual { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Like { } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { match x { causet::gate::syntax::Operator::Less { .. } | causet::gate::syntax::Operator::AtMost { .. } | causet::gate::syntax::Operator::Greater { .. } | causet::gate::syntax::Operator::AtLeast { .. } | causet::gate::syntax::Operator::Equal { .. } | causet::gate::syntax::Operator::NotEqual { .. } | causet::gate::syntax::Operator::Like { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::syntax::Operator>(); } }
pin! { fn f(a0: causet::gate::syntax::Operator) { let _: &'static str = <causet::gate::syntax::Operator>::sign(a0); } }
pin! { fn f(a0: causet::gate::syntax::Operator, a1: f64, a2: f64) { let _: bool = <causet::gate::syntax::Operator>::holds(a0, a1, a2); } }
use causet::gate::syntax::SyntaxError as _;
use causet::gate::syntax::Wrong as _;
use causet::gate::syntax::parse as _;
pin! { fn f(a0: &str) -> std::result::Result<causet::gate::syntax::Node, causet::gate::judge::SyntaxError> { causet::gate::syntax::parse(a0) } }
use causet::harness as _;
use causet::harness::CallError as _;
pin! { fn f(x: &causet::harness::CallError) { if let causet::harness::CallError::Failed { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::harness::CallError) { if let causet::harness::CallError::Disconnected { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::harness::CallError) { if let causet::harness::CallError::Unknown { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::harness::CallError) { if let causet::harness::CallError::Fatal { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::harness::CallError) { match x { causet::harness::CallError::Failed { .. } | causet::harness::CallError::Disconnected { .. } | causet::harness::CallError::Unknown { .. } | causet::harness::CallError::Fatal { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::CallError>(); } }
use causet::harness::ChildProcess as _;
pin! { fn f(x: &causet::harness::ChildProcess) { if let causet::harness::ChildProcess { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::ChildProcess>(); } }
pin! { fn f(a0: &mut std::process::Command) -> std::io::Result<causet::harness::ChildProcess> { <causet::harness::ChildProcess>::spawn(a0) } }
pin! { fn f(a0: &causet::harness::ChildProcess) { let _: u32 = <causet::harness::ChildProcess>::id(a0); } }
pin! { fn f(a0: &mut causet::harness::ChildProcess) { let _: causet::harness::ProcessPipes = <causet::harness::ChildProcess>::take_pipes(a0); } }
pin! { fn f(a0: &mut causet::harness::ChildProcess) { let _: std::option::Option<std::process::ExitStatus> = <causet::harness::ChildProcess>::exit_status(a0); } }
pin! { fn f(a0: &causet::harness::ChildProcess) { let _: std::io::Result<()> = <causet::harness::ChildProcess>::pause(a0); } }
pin! { fn f(a0: &causet::harness::ChildProcess) { let _: std::io::Result<()> = <causet::harness::ChildProcess>::resume(a0); } }
use causet::harness::ClientConnection as _;
pin! { fn f<This: causet::harness::ClientConnection>(a0: &mut This, a1: &mut causet::harness::OperationCall<'_>) { let _: std::result::Result<causet_checkers::history::Value, causet::harness::CallError> = <This as causet::harness::ClientConnection>::call(a0, a1); } }
const _: () = { struct Own<T>(T); impl<This: causet::harness::ClientConnection> causet::harness::ClientConnection for Own<This> where Self:  { fn call(self: &mut Self, _: &mut causet::harness::OperationCall<'_>) -> std::result::Result<causet_checkers::history::Value, causet::harness::CallError> { loop {} } } };
use causet::harness::ClusterUnderTest as _;
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: std::string::String = <This as causet::harness::ClusterUnderTest>::name(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: std::vec::Vec<std::string::String> = <This as causet::harness::ClusterUnderTest>::nodes(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &mut This, a1: &[causet::harness::Disruption]) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::prepare(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &mut This, a1: &causet::harness::Surroundings) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::start(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::result::Result<std::boxed::Box<dyn causet::harness::ClientConnection + '_>, std::string::String> = <This as causet::harness::ClusterUnderTest>::connect(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &mut This) { let _: std::result::Result<std::vec::Vec<std::path::PathBuf>, std::string::String> = <This as causet::harness::ClusterUnderTest>::stop(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::health(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::option::Option<std::result::Result<(), std::string::String>> = <This as causet::harness::ClusterUnderTest>::contact(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: bool = <This as causet::harness::ClusterUnderTest>::traces_operations(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: std::option::Option<usize> = <This as causet::harness::ClusterUnderTest>::leader(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: bool = <This as causet::harness::ClusterUnderTest>::survives_total_crash(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: bool = <This as causet::harness::ClusterUnderTest>::sessions_end_with_connections(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This) { let _: bool = <This as causet::harness::ClusterUnderTest>::reads_lag(a0); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: causet::harness::Disruption) { let _: std::option::Option<u64> = <This as causet::harness::ClusterUnderTest>::effects(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::crash(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::stall_syncs(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::cut_power(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::restart(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize, a2: bool) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::pause(a0, a1, a2); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: &[usize]) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::partition(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: &[std::vec::Vec<usize>]) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::cut_links(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: &[usize]) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::exclude(a0, a1); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: &[usize], a2: std::time::Duration) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::delay(a0, a1, a2); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: &[usize], a2: f64) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::drop_messages(a0, a1, a2); } }
pin! { fn f<This: causet::harness::ClusterUnderTest>(a0: &This, a1: usize, a2: i64) { let _: std::result::Result<(), std::string::String> = <This as causet::harness::ClusterUnderTest>::set_clock(a0, a1, a2); } }
const _: () = { struct Own<T>(T); impl<This: causet::harness::ClusterUnderTest> causet::harness::ClusterUnderTest for Own<This> where Self: std::marker::Sync { fn name(self: &Self) -> std::string::String { loop {} } fn nodes(self: &Self) -> std::vec::Vec<std::string::String> { loop {} } fn start(self: &mut Self, _: &causet::harness::Surroundings) -> std::result::Result<(), std::string::String> { loop {} } fn connect(self: &Self, _: usize) -> std::result::Result<std::boxed::Box<dyn causet::harness::ClientConnection + '_>, std::string::String> { loop {} } fn stop(self: &mut Self) -> std::result::Result<std::vec::Vec<std::path::PathBuf>, std::string::String> { loop {} } } };
use causet::harness::Conducted as _;
pin! { fn f(x: &causet::harness::Conducted) { if let causet::harness::Conducted { performed: a0, summary: a1, failures: a2, gap: a3, has_final_reads: a4, .. } = x { let _: &(std::vec::Vec<causet::node::Performed>) = a0; let _: &(causet::outcome::LiveRun) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(bool) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::Conducted>(); } }
use causet::harness::Disruption as _;
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Crash { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Pause { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Partition { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Delay { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Membership { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::PowerLoss { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::OneWay { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Bridge { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Drop { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::ClockJump { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Restart { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::BitRot { } = x { } } }
pin! { fn f(x: &causet::harness::Disruption) { if let causet::harness::Disruption::Truncate { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::Disruption>(); } }
pin! { fn f() { let _ = &<causet::harness::Disruption>::ALL; } }
pin! { fn f(a0: causet::harness::Disruption) { let _: &'static str = <causet::harness::Disruption>::id(a0); } }
pin! { fn f(a0: &str) -> std::result::Result<std::vec::Vec<causet::harness::Disruption>, std::string::String> { <causet::harness::Disruption>::parse_list(a0) } }
use causet::harness::HISTORY_FILE as _;
pin! { fn f() { let _ = &causet::harness::HISTORY_FILE; } }
use causet::harness::LiveEvent as _;
pin! { fn f(x: &causet::harness::LiveEvent) { if let causet::harness::LiveEvent { name: a0, time_ns: a1, attributes: a2, } = x { let _: &(&'static str) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<(&'static str, causet::harness::SpanValue)>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::LiveEvent>(); } }
use causet::harness::LiveSpan as _;
pin! { fn f(x: &causet::harness::LiveSpan) { if let causet::harness::LiveSpan { context: a0, parent: a1, name: a2, kind: a3, resource: a4, start_ns: a5, end_ns: a6, attributes: a7, events: a8, link: a9, error: a10, } = x { let _: &(causet::trace_context::TraceParent) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; let _: &(causet::node::record::SpanRole) = a3; let _: &((std::sync::Arc<str>, std::sync::Arc<str>, u64)) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<(&'static str, causet::harness::SpanValue)>) = a7; let _: &(std::vec::Vec<causet::harness::LiveEvent>) = a8; let _: &(std::option::Option<causet::trace_context::TraceParent>) = a9; let _: &(std::option::Option<std::string::String>) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::LiveSpan>(); } }
pin! { fn f(a0: causet::trace_context::TraceParent, a1: &str, a2: causet::node::record::SpanRole, a3: (std::sync::Arc<str>, std::sync::Arc<str>, u64), a4: u64) -> causet::harness::LiveSpan { <causet::harness::LiveSpan>::new(a0, a1, a2, a3, a4) } }
use causet::harness::OperationCall as _;
pin! { fn f<'a>(x: &causet::harness::OperationCall<'a>) { if let causet::harness::OperationCall { operation: a0, process: a1, timeout: a2, span: a3, events: a4, .. } = x { let _: &(&'a causet::node::ClientOperation) = a0; let _: &(&'a str) = a1; let _: &(std::time::Duration) = a2; let _: &(causet::trace_context::TraceParent) = a3; let _: &(std::vec::Vec<causet::harness::LiveEvent>) = a4; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::OperationCall<'a>>(); } }
pin! { fn f(a0: &mut causet::harness::OperationCall<'_>, a1: usize) { let _: causet::trace_context::TraceParent = <causet::harness::OperationCall<'_>>::attempt(a0, a1); } }
use causet::harness::OperationSource as _;
pin! { fn f<This: causet::harness::OperationSource>(a0: &mut This, a1: usize, a2: &mut causet::node::Random) { let _: causet::node::ClientOperation = <This as causet::harness::OperationSource>::next(a0, a1, a2); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &This, a1: &causet::node::ClientOperation) { let _: std::option::Option<causet::node::ClientOperation> = <This as causet::harness::OperationSource>::read_after(a0, a1); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &This) { let _: std::vec::Vec<causet::node::ClientOperation> = <This as causet::harness::OperationSource>::final_reads(a0); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &This) { let _: bool = <This as causet::harness::OperationSource>::converges(a0); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &This) { let _: std::vec::Vec<&'static str> = <This as causet::harness::OperationSource>::write_functions(a0); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &mut This, a1: std::option::Option<&'static str>) { <This as causet::harness::OperationSource>::write_only_with(a0, a1); } }
pin! { fn f<This: causet::harness::OperationSource>(a0: &mut This, a1: &causet::node::ClientOperation, a2: &causet_checkers::history::Value) { <This as causet::harness::OperationSource>::note_read(a0, a1, a2); } }
const _: () = { struct Own<T>(T); impl<This: causet::harness::OperationSource> causet::harness::OperationSource for Own<This> where Self: std::marker::Send { fn next(self: &mut Self, _: usize, _: &mut causet::node::Random) -> causet::node::ClientOperation { loop {} } } };
use causet::harness::ProcessPipes as _;
use causet::harness::RunClock as _;
pin! { fn f(x: &causet::harness::RunClock) { if let causet::harness::RunClock { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::RunClock>(); } }
pin! { fn f() -> causet::harness::RunClock { <causet::harness::RunClock>::start() } }
pin! { fn f(a0: &causet::harness::RunClock) { let _: std::time::Duration = <causet::harness::RunClock>::elapsed(a0); } }
pin! { fn f(a0: &causet::harness::RunClock) { let _: u64 = <causet::harness::RunClock>::now_ns(a0); } }
pin! { fn f(a0: &causet::harness::RunClock) { let _: u64 = <causet::harness::RunClock>::epoch_ns(a0); } }
use causet::harness::RunManifest as _;
pin! { fn f(x: &causet::harness::RunManifest) { if let causet::harness::RunManifest { system: a0, options: a1, workload: a2, model: a3, model_options: a4, properties: a5, seed: a6, epoch_ns: a7, nodes: a8, faults: a9, inconclusive: a10, has_final_reads: a11, servers_trace_operations: a12, early_acknowledgment: a13, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(u64) = a6; let _: &(i64) = a7; let _: &(std::vec::Vec<std::string::String>) = a8; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a9; let _: &(std::option::Option<causet::outcome::Unknown>) = a10; let _: &(std::option::Option<bool>) = a11; let _: &(bool) = a12; let _: &(std::option::Option<std::string::String>) = a13; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::RunManifest>(); } }
pin! { fn f(a0: &std::path::Path) -> std::option::Option<std::result::Result<causet::harness::RunManifest, std::string::String>> { <causet::harness::RunManifest>::beside(a0) } }
use causet::harness::SpanValue as _;
pin! { fn f(x: &causet::harness::SpanValue) { if let causet::harness::SpanValue::Text { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::harness::SpanValue) { if let causet::harness::SpanValue::Number { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::harness::SpanValue) { match x { causet::harness::SpanValue::Text { .. } | causet::harness::SpanValue::Number { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::SpanValue>(); } }
use causet::harness::Surroundings as _;
pin! { fn f(x: &causet::harness::Surroundings) { if let causet::harness::Surroundings { folder: a0, clock: a1, traces: a2, seed: a3, stop: a4, } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::harness::RunClock) = a1; let _: &(std::sync::Arc<causet::harness::TraceFile>) = a2; let _: &(u64) = a3; let _: &(causet_checkers::budget::Stop) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::Surroundings>(); } }
use causet::harness::SystemWorkload as _;
pin! { fn f(x: &causet::harness::SystemWorkload) { if let causet::harness::SystemWorkload { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet::harness::OperationSource + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::SystemWorkload>(); } }
pin! { fn f(a0: &'static causet::node::SystemInfo, a1: causet::node::Workload, a2: u64) -> causet::harness::SystemWorkload { <causet::harness::SystemWorkload>::new(a0, a1, a2) } }
use causet::harness::TraceFile as _;
pin! { fn f(x: &causet::harness::TraceFile) { if let causet::harness::TraceFile { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::TraceFile>(); } }
pin! { fn f(a0: &causet::harness::TraceFile, a1: std::option::Option<u128>) { let _: causet::trace_context::TraceParent = <causet::harness::TraceFile>::new_span(a0, a1); } }
pin! { fn f(a0: &causet::harness::TraceFile, a1: causet::harness::LiveSpan) { <causet::harness::TraceFile>::add(a0, a1); } }
use causet::harness::TrialPlan as _;
pin! { fn f(x: &causet::harness::TrialPlan) { if let causet::harness::TrialPlan { clients: a0, readers: a1, duration: a2, rate: a3, timeout: a4, settle: a5, faults: a6, fault_command: a9, fault_interval: a10, seed: a14, out: a15, .. } = x { let _: &(usize) = a0; let _: &(usize) = a1; let _: &(std::time::Duration) = a2; let _: &(std::option::Option<u32>) = a3; let _: &(std::time::Duration) = a4; let _: &(std::time::Duration) = a5; let _: &(std::vec::Vec<causet::harness::Disruption>) = a6; let _: &(std::option::Option<std::string::String>) = a9; let _: &(std::time::Duration) = a10; let _: &(u64) = a14; let _: &(std::path::PathBuf) = a15; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::TrialPlan>(); } }
pin! { fn f(a0: impl std::convert::Into<std::path::PathBuf>) -> causet::harness::TrialPlan { <causet::harness::TrialPlan>::new(a0) } }
use causet::harness::conduct as _;
pin! { fn f(a0: &mut (dyn causet::harness::ClusterUnderTest), a1: (std::boxed::Box<dyn causet::harness::OperationSource>, causet::harness::RunManifest), a2: &causet::harness::TrialPlan, a3: &causet_checkers::budget::Stop, a4: &(dyn std::ops::Fn(&str, std::time::Duration))) -> std::result::Result<causet::harness::Conducted, std::string::String> { causet::harness::conduct(a0, a1, a2, a3, a4) } }
use causet::harness::workloads as _;
use causet::harness::workloads::ALL as _;
pin! { fn f() { let _ = &causet::harness::workloads::ALL; } }
use causet::harness::workloads::OperationSource as _;
use causet::harness::workloads::StandardWorkload as _;
pin! { fn f(x: &causet::harness::workloads::StandardWorkload) { if let causet::harness::workloads::StandardWorkload { id: a0, model: a1, properties: a2, keys: a3, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static [&'static str]) = a2; let _: &(u64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::harness::workloads::StandardWorkload>(); } }
pin! { fn f(a0: &'static causet::harness::workloads::StandardWorkload, a1: std::option::Option<u64>, a2: bool) { let _: std::result::Result<std::boxed::Box<dyn causet::harness::OperationSource>, std::string::String> = <causet::harness::workloads::StandardWorkload>::source(a0, a1, a2); } }
use causet::harness::workloads::SystemWorkload as _;
use causet::harness::workloads::by_id as _;
pin! { fn f(a0: &str) -> std::result::Result<&'static causet::harness::workloads::StandardWorkload, std::string::String> { causet::harness::workloads::by_id(a0) } }
use causet::lab as _;
use causet::lab::AimedFaults as _;
use causet::lab::Chosen as _;
use causet::lab::Experiment as _;
pin! { fn f(x: &causet::lab::Experiment) { if let causet::lab::Experiment { system: a0, seed: a1, mutant: a2, servers: a3, clients: a4, operations: a5, burst: a6, planned: a7, keys: a8, workload: a9, active_ns: a10, faults: a11, aims: a12, options: a13, } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(u64) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(u16) = a3; let _: &(u16) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::sim::PlannedOperation>) = a7; let _: &(u64) = a8; let _: &(&'static causet::node::Workload) = a9; let _: &(u64) = a10; let _: &(causet::lab::FaultChoice) = a11; let _: &(std::vec::Vec<(&'static str, std::string::String)>) = a12; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a13; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::lab::Experiment>(); } }
pin! { fn f(a0: &'static (dyn causet::node::System), a1: u64) -> causet::lab::Experiment { <causet::lab::Experiment>::new(a0, a1) } }
pin! { fn f(a0: &causet::lab::Experiment) { let _: causet::lab::Chosen = <causet::lab::Experiment>::kinds(a0); } }
pin! { fn f(a0: &causet::lab::Experiment) { let _: causet::node::Cluster = <causet::lab::Experiment>::cluster(a0); } }
pin! { fn f(a0: &causet::lab::Experiment) { let _: causet::sim::Schedule = <causet::lab::Experiment>::schedule(a0); } }
pin! { fn f(a0: &causet::lab::Experiment, a1: causet::sim::Recording) { let _: causet::sim::SimConfig = <causet::lab::Experiment>::config(a0, a1); } }
pin! { fn f(a0: &'static (dyn causet::node::System), a1: u64, a2: std::option::Option<&'static causet::node::Mutant>) -> causet::lab::Experiment { <causet::lab::Experiment>::hard(a0, a1, a2) } }
use causet::lab::Exploration as _;
pin! { fn f(x: &causet::lab::Exploration) { if let causet::lab::Exploration { system: a0, mutant: a1, options: a2, cluster: a3, workload: a4, operations: a5, seed: a6, steps: a7, crashes: a8, losses: a9, } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a2; let _: &(causet::node::Cluster) = a3; let _: &(&'static causet::node::Workload) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(usize) = a7; let _: &(u8) = a8; let _: &(u8) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::lab::Exploration>(); } }
use causet::lab::Explored as _;
pin! { fn f(x: &causet::lab::Explored) { if let causet::lab::Explored { steps: a0, states: a1, runs: a2, returned: a3, complete: a4, found: a5, } = x { let _: &(usize) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(bool) = a3; let _: &(bool) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::Explored>(); } }
use causet::lab::FailedSeed as _;
pin! { fn f(x: &causet::lab::FailedSeed) { if let causet::lab::FailedSeed { seed: a0, wrong: a1, } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<(causet::lab::JudgedBy, &'static str, std::string::String)>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::FailedSeed>(); } }
use causet::lab::Failure as _;
use causet::lab::FaultChoice as _;
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Swarm { } = x { } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Kinds { 0: a0, } = x { let _: &(causet::lab::Chosen) = a0; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Drawn { 0: a0, 1: a1, } = x { let _: &(causet::lab::Chosen) = a0; let _: &(causet::lab::FaultStyle) = a1; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Windows { 0: a0, 1: a1, } = x { let _: &(causet::sim::Schedule) = a0; let _: &(bool) = a1; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { match x { causet::lab::FaultChoice::Swarm { .. } | causet::lab::FaultChoice::Kinds { .. } | causet::lab::FaultChoice::Drawn { .. } | causet::lab::FaultChoice::Windows { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::FaultChoice>(); } }
use causet::lab::FaultStyle as _;
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Plain { } = x { } } }
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Ambushes { } = x { } } }
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Dense { } = x { } } }
pin! { fn f(x: &causet::lab::FaultStyle) { match x { causet::lab::FaultStyle::Plain { .. } | causet::lab::FaultStyle::Ambushes { .. } | causet::lab::FaultStyle::Dense { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::FaultStyle>(); } }
use causet::lab::Found as _;
use causet::lab::JudgedBy as _;
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::History { } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::Invariant { } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::Liveness { } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { match x { causet::lab::JudgedBy::History { .. } | causet::lab::JudgedBy::Invariant { .. } | causet::lab::JudgedBy::Liveness { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::JudgedBy>(); } }
pin! { fn f() { let _ = &<causet::lab::JudgedBy>::ALL; } }
pin! { fn f(a0: causet::lab::JudgedBy) { let _: &'static str = <causet::lab::JudgedBy>::id(a0); } }
use causet::lab::Judgement as _;
pin! { fn f(x: &causet::lab::Judgement) { if let causet::lab::Judgement { results: a0, wrong: a1, unjudged: a2, } = x { let _: &(std::vec::Vec<causet::outcome::CheckResult>) = a0; let _: &(std::vec::Vec<(causet::lab::JudgedBy, &'static str, std::string::String)>) = a1; let _: &(std::option::Option<std::string::String>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::Judgement>(); } }
pin! { fn f(a0: &causet::lab::Judgement) { let _: causet::outcome::Answer = <causet::lab::Judgement>::answer(a0); } }
pin! { fn f(a0: &causet::lab::Judgement, a1: causet::lab::JudgedBy) { let _: bool = <causet::lab::Judgement>::found(a0, a1); } }
use causet::lab::Kind as _;
use causet::lab::Performance as _;
pin! { fn f(x: &causet::lab::Performance) { if let causet::lab::Performance { seeds: a0, failed: a1, p99_ns: a2, outage_ns: a3, caught_up_ns: a4, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::option::Option<u64>) = a3; let _: &(std::option::Option<u64>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::Performance>(); } }
use causet::lab::Played as _;
pin! { fn f(x: &causet::lab::Played) { if let causet::lab::Played { steps: a0, judgement: a1, idle: a2, } = x { let _: &(std::vec::Vec<causet::outcome::ScriptStep>) = a0; let _: &(causet::lab::Judgement) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::Played>(); } }
pin! { fn f(a0: &causet::lab::Played) { let _: std::string::String = <causet::lab::Played>::text(a0); } }
use causet::lab::Row as _;
pin! { fn f(x: &causet::lab::Row) { if let causet::lab::Row { mutant: a0, kills: a1, seeds: a2, events: a3, detail: a4, } = x { let _: &(&'static causet::node::Mutant) = a0; let _: &([std::option::Option<u64>; 3]) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::string::String) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::Row>(); } }
pin! { fn f(a0: &causet::lab::Row) { let _: bool = <causet::lab::Row>::killed(a0); } }
use causet::lab::Script as _;
pin! { fn f(x: &causet::lab::Script) { if let causet::lab::Script { system: a0, mutant: a1, cluster: a2, options: a3, progress: a4, beyond: a5, lines: a6, } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(causet::node::Cluster) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; let _: &(bool) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::lab::Script>(); } }
pin! { fn f(a0: &str, a1: impl std::ops::Fn(&str) -> std::option::Option<&'static (dyn causet::node::System)>) -> std::result::Result<causet::lab::Script, std::string::String> { <causet::lab::Script>::read(a0, a1) } }
use causet::lab::SearchResult as _;
pin! { fn f(x: &causet::lab::SearchResult) { if let causet::lab::SearchResult { seeds: a0, events: a1, operations: a2, failures: a3, unknown: a4, unjudged: a5, faults: a6, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<causet::lab::FailedSeed>) = a3; let _: &(std::vec::Vec<u64>) = a4; let _: &(std::option::Option<(u64, std::string::String)>) = a5; let _: &(std::collections::BTreeMap<&'static str, (u64, u64)>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::SearchResult>(); } }
use causet::lab::active_time as _;
pin! { fn f(a0: u128) -> std::result::Result<u64, std::string::String> { causet::lab::active_time(a0) } }
use causet::lab::diagnosis as _;
use causet::lab::diagnosis::DiagnosedRun as _;
pin! { fn f(x: &causet::lab::diagnosis::DiagnosedRun) { if let causet::lab::diagnosis::DiagnosedRun { experiment: a0, run: a1, history: a2, result: a3, violation: a4, onset_ns: a5, .. } = x { let _: &(causet::lab::Experiment) = a0; let _: &(causet::sim::Run) = a1; let _: &(causet_checkers::history::History) = a2; let _: &(causet::outcome::CheckResult) = a3; let _: &(causet::outcome::Violation) = a4; let _: &(u64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::lab::diagnosis::DiagnosedRun>(); } }
pin! { fn f(a0: &causet::lab::Experiment) -> std::option::Option<causet::lab::diagnosis::DiagnosedRun> { <causet::lab::diagnosis::DiagnosedRun>::new(a0) } }
pin! { fn f(a0: &causet::lab::diagnosis::DiagnosedRun) { let _: causet::lab::diagnosis::TrueAnswers = <causet::lab::diagnosis::DiagnosedRun>::true_answers(a0); } }
use causet::lab::diagnosis::Marks as _;
pin! { fn f(x: &causet::lab::diagnosis::Marks) { if let causet::lab::diagnosis::Marks { mechanism: a0, node: a1, fault: a2, .. } = x { let _: &(bool) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::diagnosis::Marks>(); } }
use causet::lab::diagnosis::TrueAnswers as _;
pin! { fn f(x: &causet::lab::diagnosis::TrueAnswers) { if let causet::lab::diagnosis::TrueAnswers { onset_ns: a0, answered_by: a1, node: a2, servers: a3, windows: a4, .. } = x { let _: &(u64) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(usize) = a3; let _: &(std::vec::Vec<causet::lab::diagnosis::TrueWindow>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::diagnosis::TrueAnswers>(); } }
pin! { fn f(a0: &causet::lab::diagnosis::TrueAnswers) { let _: std::option::Option<f64> = <causet::lab::diagnosis::TrueAnswers>::chance_of_fault(a0); } }
pin! { fn f(a0: &causet::lab::diagnosis::TrueAnswers) { let _: bool = <causet::lab::diagnosis::TrueAnswers>::is_latest_fault_needed(a0); } }
use causet::lab::diagnosis::TrueWindow as _;
pin! { fn f(x: &causet::lab::diagnosis::TrueWindow) { if let causet::lab::diagnosis::TrueWindow { window: a0, is_needed: a1, effects: a2, .. } = x { let _: &(causet::outcome::FaultWindow) = a0; let _: &(bool) = a1; let _: &(std::vec::Vec<(std::string::String, i64, [std::string::String; 2])>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::diagnosis::TrueWindow>(); } }
use causet::lab::diagnosis::is_for_tuning as _;
pin! { fn f(a0: &str) -> bool { causet::lab::diagnosis::is_for_tuning(a0) } }
use causet::lab::diagnosis::marks as _;
pin! { fn f(a0: &causet::outcome::Why, a1: causet::outcome::Mechanism, a2: &causet::lab::diagnosis::TrueAnswers) -> causet::lab::diagnosis::Marks { causet::lab::diagnosis::marks(a0, a1, a2) } }
use causet::lab::diagnosis::mechanism_of as _;
pin! { fn f(a0: &str) -> std::option::Option<causet::outcome::Mechanism> { causet::lab::diagnosis::mechanism_of(a0) } }
use causet::lab::diagnosis::sealed_traces as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: bool) -> causet::store::SpanStore { causet::lab::diagnosis::sealed_traces(a0, a1) } }
use causet::lab::diagnosis::violates_history as _;
pin! { fn f(a0: &causet::lab::Experiment) -> bool { causet::lab::diagnosis::violates_history(a0) } }
use causet::lab::explore as _;
pin! { fn f(a0: &causet::lab::Exploration, a1: &causet_checkers::budget::Stop, a2: impl std::ops::Fn(u64)) -> std::result::Result<causet::lab::Explored, std::string::String> { causet::lab::explore(a0, a1, a2) } }
use causet::lab::fault_choice as _;
pin! { fn f(a0: &str, a1: &(dyn causet::node::System), a2: bool) -> std::result::Result<causet::lab::AimedFaults, std::string::String> { causet::lab::fault_choice(a0, a1, a2) } }
use causet::lab::files as _;
use causet::lab::files::is_run_file as _;
pin! { fn f(a0: &str) -> bool { causet::lab::files::is_run_file(a0) } }
use causet::lab::files::mutant_of as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &str) -> std::result::Result<&'static causet::node::Mutant, std::string::String> { causet::lab::files::mutant_of(a0, a1) } }
use causet::lab::files::read_run_file as _;
pin! { fn f(a0: &str, a1: impl std::ops::Fn(&str) -> std::option::Option<&'static (dyn causet::node::System)>) -> std::result::Result<causet::lab::Experiment, std::string::String> { causet::lab::files::read_run_file(a0, a1) } }
use causet::lab::files::run_file as _;
pin! { fn f(a0: &causet::lab::Experiment) -> std::string::String { causet::lab::files::run_file(a0) } }
use causet::lab::files::windows as _;
pin! { fn f(a0: causet::node::Cluster, a1: &causet::sim::Run) -> std::vec::Vec<causet::outcome::FaultWindow> { causet::lab::files::windows(a0, a1) } }
use causet::lab::files::workload_of as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &str) -> std::result::Result<&'static causet::node::Workload, std::string::String> { causet::lab::files::workload_of(a0, a1) } }
use causet::lab::files::write_history as _;
pin! { fn f(a0: &[causet::node::Performed], a1: causet::node::Cluster, a2: &mut (dyn std::io::Write)) -> std::io::Result<()> { causet::lab::files::write_history(a0, a1, a2) } }
use causet::lab::files::write_truth as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: &causet::sim::Run, a2: &causet::lab::Judgement, a3: &mut (dyn std::io::Write)) -> std::io::Result<()> { causet::lab::files::write_truth(a0, a1, a2, a3) } }
use causet::lab::history as _;
pin! { fn f(a0: &[causet::node::Performed]) -> std::result::Result<causet_checkers::history::History, std::string::String> { causet::lab::history(a0) } }
use causet::lab::incidents as _;
use causet::lab::incidents::Accuracy as _;
pin! { fn f(x: &causet::lab::incidents::Accuracy) { if let causet::lab::incidents::Accuracy { incidents: a0, within: a1, average: a2, reciprocal: a3, reported: a4, searched: a5, quiet_alarms: a6, searched_alarms: a7, thinned: a8, alarms: a9, } = x { let _: &(usize) = a0; let _: &([f64; 3]) = a1; let _: &(f64) = a2; let _: &(f64) = a3; let _: &(f64) = a4; let _: &(f64) = a5; let _: &(f64) = a6; let _: &(f64) = a7; let _: &(f64) = a8; let _: &(f64) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::incidents::Accuracy>(); } }
pin! { fn f(a0: &[causet::lab::incidents::Placing]) -> causet::lab::incidents::Accuracy { <causet::lab::incidents::Accuracy>::new(a0) } }
pin! { fn f(a0: &[(&causet::lab::incidents::Incident, &causet::lab::incidents::Label, causet::lab::incidents::Placing)]) -> std::vec::Vec<(std::string::String, causet::lab::incidents::Accuracy)> { <causet::lab::incidents::Accuracy>::table(a0) } }
use causet::lab::incidents::Incident as _;
pin! { fn f(x: &causet::lab::incidents::Incident) { if let causet::lab::incidents::Incident { file: a0, system: a1, window_ns: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &([u64; 2]) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::incidents::Incident>(); } }
pin! { fn f(a0: &causet::lab::incidents::Incident, a1: &causet::store::SpanStore) { let _: std::vec::Vec<causet::outcome::RootCause> = <causet::lab::incidents::Incident>::suspects(a0, a1); } }
pin! { fn f(a0: &causet::lab::incidents::Incident, a1: &causet::store::SpanStore) { let _: std::vec::Vec<causet::store::SpanStore> = <causet::lab::incidents::Incident>::quiet(a0, a1); } }
pin! { fn f(a0: &causet::lab::incidents::Incident, a1: &causet::store::SpanStore, a2: &causet::lab::incidents::Label) { let _: causet::lab::incidents::Placing = <causet::lab::incidents::Incident>::judge(a0, a1, a2); } }
use causet::lab::incidents::Label as _;
pin! { fn f(x: &causet::lab::incidents::Label) { if let causet::lab::incidents::Label { service: a0, fault: a1, core: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(bool) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::incidents::Label>(); } }
use causet::lab::incidents::Placing as _;
pin! { fn f(x: &causet::lab::incidents::Placing) { if let causet::lab::incidents::Placing { place: a0, reported: a1, searched: a2, quiet: a3, quiet_alarms: a4, shuffled: a5, shuffled_alarms: a6, halves: a7, alarms: a8, thinned: a9, } = x { let _: &(f64) = a0; let _: &(bool) = a1; let _: &(bool) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(f64) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::incidents::Placing>(); } }
use causet::lab::incidents::searched as _;
pin! { fn f(a0: &causet::store::SpanStore) -> std::vec::Vec<causet::outcome::RootCause> { causet::lab::incidents::searched(a0) } }
use causet::lab::judge as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &causet::node::host::Observed, a2: causet_checkers::Shrink) -> causet::lab::Judgement { causet::lab::judge(a0, a1, a2) } }
use causet::lab::judged_history as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &causet::node::host::Observed, a2: &causet::outcome::CheckResult) -> std::option::Option<causet_checkers::history::History> { causet::lab::judged_history(a0, a1, a2) } }
use causet::lab::kill as _;
pin! { fn f(a0: &'static (dyn causet::node::System), a1: &'static causet::node::Mutant, a2: u64, a3: &causet_checkers::budget::Stop) -> causet::lab::Row { causet::lab::kill(a0, a1, a2, a3) } }
use causet::lab::locate as _;
use causet::lab::locate::FAULTS as _;
pin! { fn f() { let _ = &causet::lab::locate::FAULTS; } }
use causet::lab::locate::Trial as _;
pin! { fn f(x: &causet::lab::locate::Trial) { if let causet::lab::locate::Trial { node: a0, is_first: a1, suspects: a2, } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(std::vec::Vec<causet::outcome::RootCause>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::locate::Trial>(); } }
use causet::lab::locate::locate as _;
pin! { fn f(a0: &'static (dyn causet::node::System), a1: (&str, f64), a2: u64) -> std::option::Option<causet::lab::locate::Trial> { causet::lab::locate::locate(a0, a1, a2) } }
use causet::lab::measure as _;
pin! { fn f(a0: impl std::ops::Fn(u64) -> causet::lab::Experiment + std::marker::Sync, a1: std::ops::RangeInclusive<u64>, a2: &causet_checkers::budget::Stop) -> causet::lab::Performance { causet::lab::measure(a0, a1, a2) } }
use causet::lab::perform as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: causet::sim::Recording, a2: causet_checkers::Shrink) -> (causet::sim::Run, causet::lab::Judgement) { causet::lab::perform(a0, a1, a2) } }
use causet::lab::play as _;
pin! { fn f(a0: &causet::lab::Script, a1: bool, a2: causet_checkers::Shrink) -> causet::lab::Played { causet::lab::play(a0, a1, a2) } }
use causet::lab::search as _;
pin! { fn f(a0: impl std::ops::Fn(u64) -> causet::lab::Experiment + std::marker::Sync, a1: std::ops::RangeInclusive<u64>, a2: &causet_checkers::budget::Stop, a3: impl std::ops::Fn() + std::marker::Sync) -> causet::lab::SearchResult { causet::lab::search(a0, a1, a2, a3) } }
use causet::lab::shrink as _;
pin! { fn f(a0: &causet::lab::Experiment) -> causet::lab::Experiment { causet::lab::shrink(a0) } }
use causet::lab::truth as _;
use causet::lab::truth::Truth as _;
pin! { fn f(x: &causet::lab::truth::Truth) { if let causet::lab::truth::Truth { nodes: a0, windows: a1, operations: a2, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a1; let _: &(std::collections::BTreeMap<std::string::String, (i64, std::option::Option<i64>)>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::lab::truth::Truth>(); } }
use causet::lab::truth::read as _;
pin! { fn f(a0: &std::path::Path) -> std::result::Result<causet::lab::truth::Truth, std::string::String> { causet::lab::truth::read(a0) } }
use causet::lab::witness as _;
pin! { fn f(a0: &'static causet::node::Mutant) -> std::result::Result<(), std::string::String> { causet::lab::witness(a0) } }
use causet::latency as _;
use causet::latency::CriticalPaths as _;
pin! { fn f(x: &causet::latency::CriticalPaths) { if let causet::latency::CriticalPaths { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::latency::CriticalPaths>(); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> causet::latency::CriticalPaths { <causet::latency::CriticalPaths>::new(a0, a1) } }
pin! { fn f(a0: &causet::latency::CriticalPaths, a1: &causet::store::SpanStore) { let _: causet::store::Flames = <causet::latency::CriticalPaths>::flames(a0, a1); } }
use causet::latency::PathSegment as _;
pin! { fn f(x: &causet::latency::PathSegment) { if let causet::latency::PathSegment { span: a0, from: a1, to: a2, } = x { let _: &(usize) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::latency::PathSegment>(); } }
use causet::latency::critical_path as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: usize) -> std::vec::Vec<causet::latency::PathSegment> { causet::latency::critical_path(a0, a1, a2) } }
use causet::latency::self_times as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> std::vec::Vec<u64> { causet::latency::self_times(a0, a1) } }
use causet::maelstrom as _;
use causet::maelstrom::MaelstromCluster as _;
pin! { fn f(x: &causet::maelstrom::MaelstromCluster) { if let causet::maelstrom::MaelstromCluster { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + causet::harness::ClusterUnderTest + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::maelstrom::MaelstromCluster>(); } }
pin! { fn f(a0: causet::maelstrom::NodeProgram) -> causet::maelstrom::MaelstromCluster { <causet::maelstrom::MaelstromCluster>::new(a0) } }
use causet::maelstrom::NodeProgram as _;
pin! { fn f(x: &causet::maelstrom::NodeProgram) { if let causet::maelstrom::NodeProgram { path: a0, arguments: a1, workload: a2, nodes: a3, latency: a4, topology: a5, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(std::vec::Vec<std::ffi::os_str::OsString>) = a1; let _: &(&'static causet::harness::workloads::StandardWorkload) = a2; let _: &(usize) = a3; let _: &(std::time::Duration) = a4; let _: &(causet::maelstrom::Topology) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::maelstrom::NodeProgram>(); } }
pin! { fn f(a0: std::path::PathBuf, a1: &'static causet::harness::workloads::StandardWorkload) -> causet::maelstrom::NodeProgram { <causet::maelstrom::NodeProgram>::new(a0, a1) } }
use causet::maelstrom::Topology as _;
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Grid { } = x { } } }
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Line { } = x { } } }
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Tree { } = x { } } }
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Total { } = x { } } }
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Tree3 { } = x { } } }
pin! { fn f(x: &causet::maelstrom::Topology) { if let causet::maelstrom::Topology::Tree4 { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::maelstrom::Topology>(); } }
pin! { fn f() { let _ = &<causet::maelstrom::Topology>::ALL; } }
pin! { fn f(a0: causet::maelstrom::Topology) { let _: &'static str = <causet::maelstrom::Topology>::id(a0); } }
use causet::node as _;
use causet::node::About as _;
use causet::node::Algorithm as _;
pin! { fn f<S, C, W>(x: &causet::node::Algorithm<S, C, W>) { if let causet::node::Algorithm { about: a0, server: a1, client: a2, watch: a3, } = x { let _: &(&'static causet::node::SystemInfo) = a0; let _: &(fn(&causet::node::Setup) -> S) = a1; let _: &(fn(&causet::node::Setup) -> C) = a2; let _: &(fn(&causet::node::Setup) -> W) = a3; } } }
use causet::node::Allowed as _;
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Words { 0: a0, } = x { let _: &(&'static [&'static str]) = a0; } } }
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Number { 0: a0, 1: a1, } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Time { 0: a0, 1: a1, } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::node::Allowed) { match x { causet::node::Allowed::Words { .. } | causet::node::Allowed::Number { .. } | causet::node::Allowed::Time { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Allowed>(); } }
use causet::node::AnyNode as _;
pin! { fn f<This: causet::node::AnyNode>(a0: &mut This, a1: &causet::node::host::HostInput, a2: causet::node::Hand<'_>, a3: &mut std::vec::Vec<causet::node::Effect<causet::node::Bytes, causet::node::Bytes>>) { let _: bool = <This as causet::node::AnyNode>::step(a0, a1, a2, a3); } }
pin! { fn f<This: causet::node::AnyNode>(a0: &This) { let _: &(dyn std::any::Any) = <This as causet::node::AnyNode>::process(a0); } }
pin! { fn f<This: causet::node::AnyNode>(a0: &This) { let _: std::vec::Vec<std::string::String> = <This as causet::node::AnyNode>::roles(a0); } }
pin! { fn f<This: causet::node::AnyNode>(a0: &This) { let _: std::option::Option<causet::node::NodeId> = <This as causet::node::AnyNode>::known_leader(a0); } }
pin! { fn f<This: causet::node::AnyNode>(a0: &This, a1: &mut (dyn std::fmt::Write)) { let _: std::option::Option<std::fmt::Result> = <This as causet::node::AnyNode>::write_state(a0, a1); } }
pin! { fn f<This: causet::node::AnyNode>(a0: &This, a1: &[u8], a2: bool) { let _: (&'static str, std::string::String) = <This as causet::node::AnyNode>::describe(a0, a1, a2); } }
use causet::node::AnyWatch as _;
pin! { fn f<This: causet::node::AnyWatch>(a0: &mut This, a1: causet::node::NodeId, a2: &(dyn causet::node::AnyNode), a3: &[&causet::node::Note]) { let _: std::result::Result<(), causet::node::Broken> = <This as causet::node::AnyWatch>::after(a0, a1, a2, a3); } }
pin! { fn f<This: causet::node::AnyWatch>(a0: &This, a1: &[(causet::node::NodeId, &(dyn causet::node::AnyNode))]) { let _: std::option::Option<std::string::String> = <This as causet::node::AnyWatch>::unsettled(a0, a1); } }
const _: () = { struct Own<T>(T); impl<This: causet::node::AnyWatch> causet::node::AnyWatch for Own<This> where Self: std::marker::Send { fn after(self: &mut Self, _: causet::node::NodeId, _: &(dyn causet::node::AnyNode), _: &[&causet::node::Note]) -> std::result::Result<(), causet::node::Broken> { loop {} } fn unsettled(self: &Self, _: &[(causet::node::NodeId, &(dyn causet::node::AnyNode))]) -> std::option::Option<std::string::String> { loop {} } } };
use causet::node::Attempt as _;
pin! { fn f(x: &causet::node::Attempt) { if let causet::node::Attempt { server: a0, start_ns: a1, end_ns: a2, } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Attempt>(); } }
use causet::node::Barrier as _;
pin! { fn f(x: &causet::node::Barrier) { if let causet::node::Barrier { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Barrier>(); } }
use causet::node::Broken as _;
pin! { fn f(x: &causet::node::Broken) { if let causet::node::Broken { invariant: a0, detail: a1, } = x { let _: &(&'static str) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Broken>(); } }
use causet::node::Bytes as _;
use causet::node::Carries as _;
pin! { fn f<T, This: causet::node::Carries<T>>(a0: u8, a1: T) -> This { <This as causet::node::Carries<T>>::carry(a0, a1) } }
pin! { fn f<T, This: causet::node::Carries<T>>(a0: &This, a1: u8) { let _: std::option::Option<&T> = <This as causet::node::Carries<T>>::carried(a0, a1); } }
use causet::node::ClientOperation as _;
pin! { fn f(x: &causet::node::ClientOperation) { if let causet::node::ClientOperation { function: a0, key: a1, input: a2, level: a3, } = x { let _: &(std::borrow::Cow<'static, str>) = a0; let _: &(std::option::Option<causet_checkers::history::Value>) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(std::option::Option<std::borrow::Cow<'static, str>>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::ClientOperation>(); } }
pin! { fn f(a0: impl std::convert::Into<std::borrow::Cow<'static, str>>, a1: impl std::convert::Into<std::option::Option<causet_checkers::history::Value>>, a2: causet_checkers::history::Value) -> causet::node::ClientOperation { <causet::node::ClientOperation>::new(a0, a1, a2) } }
pin! { fn f(a0: causet::node::ClientOperation, a1: impl std::convert::Into<std::borrow::Cow<'static, str>>) { let _: causet::node::ClientOperation = <causet::node::ClientOperation>::at(a0, a1); } }
use causet::node::ClockRules as _;
pin! { fn f(x: &causet::node::ClockRules) { if let causet::node::ClockRules { merge_vector: a0, lamport_max: a1, persist: a2, } = x { let _: &(bool) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::ClockRules>(); } }
use causet::node::Clocks as _;
use causet::node::Cluster as _;
pin! { fn f(x: &causet::node::Cluster) { if let causet::node::Cluster { members: a0, servers: a1, clients: a2, } = x { let _: &(u16) = a0; let _: &(u16) = a1; let _: &(u16) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Cluster>(); } }
pin! { fn f(a0: u16, a1: u16) -> causet::node::Cluster { <causet::node::Cluster>::new(a0, a1) } }
pin! { fn f(a0: causet::node::Cluster) { let _: usize = <causet::node::Cluster>::len(a0); } }
pin! { fn f(a0: causet::node::Cluster) { let _: bool = <causet::node::Cluster>::is_empty(a0); } }
pin! { fn f(a0: causet::node::Cluster) { <causet::node::Cluster>::nodes(a0); } }
pin! { fn f(a0: causet::node::Cluster) { <causet::node::Cluster>::servers(a0); } }
pin! { fn f(a0: causet::node::Cluster) { <causet::node::Cluster>::members(a0); } }
pin! { fn f(a0: causet::node::Cluster) { <causet::node::Cluster>::clients(a0); } }
pin! { fn f(a0: causet::node::Cluster) { let _: causet::node::NodeId = <causet::node::Cluster>::admin(a0); } }
pin! { fn f(a0: causet::node::Cluster, a1: causet::node::NodeId) { let _: causet::node::Role = <causet::node::Cluster>::role(a0, a1); } }
pin! { fn f(a0: causet::node::Cluster, a1: causet::node::NodeId) { let _: causet::node::NodeName = <causet::node::Cluster>::name(a0, a1); } }
pin! { fn f(a0: causet::node::Cluster, a1: &str) { let _: std::option::Option<causet::node::NodeId> = <causet::node::Cluster>::find(a0, a1); } }
use causet::node::Damage as _;
use causet::node::Draw as _;
pin! { fn f<'a>(x: &causet::node::Draw<'a>) { if let causet::node::Draw { random: a0, client: a1, unique: a2, keys: a3, } = x { let _: &(&'a mut causet::node::Random) = a0; let _: &(u16) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe>() {} has::<causet::node::Draw<'a>>(); } }
pin! { fn f(a0: &mut causet::node::Draw<'_>) { let _: std::string::String = <causet::node::Draw<'_>>::key(a0); } }
use causet::node::Effect as _;
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Send { to: a0, message: a1, after: a2, } = x { let _: &(causet::node::NodeId) = a0; let _: &(M) = a1; let _: &(std::option::Option<causet::node::Barrier>) = a2; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::SetTimer { timer: a0, after: a1, } = x { let _: &(causet::node::Timer) = a0; let _: &(u64) = a1; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::CancelTimer { 0: a0, } = x { let _: &(causet::node::Timer) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Persist { barrier: a0, log: a1, records: a2, replace: a3, } = x { let _: &(causet::node::Barrier) = a0; let _: &(causet::node::Part) = a1; let _: &(std::vec::Vec<R>) = a2; let _: &(bool) = a3; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::StoreBlob { barrier: a0, name: a1, bytes: a2, } = x { let _: &(causet::node::Barrier) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::vec::Vec<u8>>) = a2; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::LoadBlob { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Attempt { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Complete { 0: a0, } = x { let _: &(causet::node::Response) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Note { 0: a0, } = x { let _: &(causet::node::Note) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Keep { 0: a0, } = x { let _: &(causet::node::SpanToken) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Resume { 0: a0, } = x { let _: &(causet::node::SpanToken) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Halt { 0: a0, } = x { let _: &(&'static str) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { match x { causet::node::Effect::Send { .. } | causet::node::Effect::SetTimer { .. } | causet::node::Effect::CancelTimer { .. } | causet::node::Effect::Persist { .. } | causet::node::Effect::StoreBlob { .. } | causet::node::Effect::LoadBlob { .. } | causet::node::Effect::Attempt { .. } | causet::node::Effect::Complete { .. } | causet::node::Effect::Note { .. } | causet::node::Effect::Keep { .. } | causet::node::Effect::Resume { .. } | causet::node::Effect::Halt { .. } => {} } } }
pin! { fn f<M, R, N, S>(a0: causet::node::Effect<M, R>, a1: impl std::ops::FnOnce(M) -> N, a2: impl std::ops::Fn(R) -> S) { let _: causet::node::Effect<N, S> = <causet::node::Effect<M, R>>::map::<N, S>(a0, a1, a2); } }
use causet::node::Effects as _;
pin! { fn f<'a, M, R>(x: &causet::node::Effects<'a, M, R>) { if let causet::node::Effects { .. } = x { } } }
pin! { fn f<'a, M, R>(a0: causet::node::Hand<'a>) -> causet::node::Effects<'a, M, R> { <causet::node::Effects<'a, M, R>>::new(a0) } }
pin! { fn f<'a, M, R>(a0: causet::node::Effects<'a, M, R>) { let _: std::vec::Vec<causet::node::Effect<M, R>> = <causet::node::Effects<'a, M, R>>::into_list(a0); } }
pin! { fn f<'a, M, R>(a0: &causet::node::Effects<'a, M, R>) { let _: u64 = <causet::node::Effects<'a, M, R>>::now(a0); } }
pin! { fn f<'a, M, R>(a0: &causet::node::Effects<'a, M, R>) { let _: (u64, u64) = <causet::node::Effects<'a, M, R>>::interval(a0); } }
pin! { fn f<'a, M, R>(a0: &causet::node::Effects<'a, M, R>) { let _: u64 = <causet::node::Effects<'a, M, R>>::elapsed(a0); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>) { let _: &mut causet::node::Random = <causet::node::Effects<'a, M, R>>::random(a0); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::NodeId, a2: M) { <causet::node::Effects<'a, M, R>>::send(a0, a1, a2); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::Barrier, a2: causet::node::NodeId, a3: M) { <causet::node::Effects<'a, M, R>>::send_after(a0, a1, a2, a3); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::Timer, a2: u64) { <causet::node::Effects<'a, M, R>>::set_timer(a0, a1, a2); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::Timer) { <causet::node::Effects<'a, M, R>>::cancel_timer(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: std::vec::Vec<R>) { let _: causet::node::Barrier = <causet::node::Effects<'a, M, R>>::persist(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: std::vec::Vec<R>) { let _: causet::node::Barrier = <causet::node::Effects<'a, M, R>>::rewrite(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &causet::node::Effects<'a, M, R>) { let _: causet::node::Barrier = <causet::node::Effects<'a, M, R>>::last_barrier(a0); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: impl std::convert::Into<std::string::String>, a2: std::vec::Vec<u8>) { let _: causet::node::Barrier = <causet::node::Effects<'a, M, R>>::store_blob(a0, a1, a2); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: impl std::convert::Into<std::string::String>) { let _: causet::node::Barrier = <causet::node::Effects<'a, M, R>>::remove_blob(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: impl std::convert::Into<std::string::String>) { <causet::node::Effects<'a, M, R>>::load_blob(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::NodeId) { <causet::node::Effects<'a, M, R>>::attempt(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::Response) { <causet::node::Effects<'a, M, R>>::complete(a0, a1); } }
pin! { fn f<'a, M, R, const N: usize>(a0: &mut causet::node::Effects<'a, M, R>, a1: &'static str, a2: [(&'static str, causet::node::Field); N]) { <causet::node::Effects<'a, M, R>>::note::<N>(a0, a1, a2); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>) { let _: causet::node::SpanToken = <causet::node::Effects<'a, M, R>>::keep(a0); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: causet::node::SpanToken) { <causet::node::Effects<'a, M, R>>::resume(a0, a1); } }
pin! { fn f<'a, M, R>(a0: &mut causet::node::Effects<'a, M, R>, a1: &'static str) { <causet::node::Effects<'a, M, R>>::halt(a0, a1); } }
pin! { fn f<'a, M, R, N, S, T>(a0: &mut causet::node::Effects<'a, M, R>, a1: u8, a2: impl std::ops::FnOnce(&mut causet::node::Effects<'_, N, S>) -> T) where M: causet::node::Carries<N>, R: causet::node::Carries<S> { let _: T = <causet::node::Effects<'a, M, R>>::nested::<N, S, T>(a0, a1, a2); } }
use causet::node::Field as _;
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Int { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Node { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Word { 0: a0, } = x { let _: &(&'static str) = a0; } } }
pin! { fn f(x: &causet::node::Field) { match x { causet::node::Field::Int { .. } | causet::node::Field::Node { .. } | causet::node::Field::Word { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<causet::node::NodeId> + std::convert::From<u64> + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Field>(); } }
use causet::node::Hand as _;
pin! { fn f<'a>(x: &causet::node::Hand<'a>) { if let causet::node::Hand { now: a0, elapsed: a1, uncertainty: a2, span: a3, random: a4, next_barrier: a5, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(causet::node::SpanToken) = a3; let _: &(&'a mut causet::node::Random) = a4; let _: &(&'a mut causet::node::Barrier) = a5; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe>() {} has::<causet::node::Hand<'a>>(); } }
use causet::node::Input as _;
use causet::node::Knob as _;
use causet::node::MILLISECOND as _;
pin! { fn f() { let _ = &causet::node::MILLISECOND; } }
use causet::node::Mutant as _;
pin! { fn f(x: &causet::node::Mutant) { if let causet::node::Mutant { id: a0, summary: a1, rule: a2, anomaly: a3, source: a4, witness: a5, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; let _: &(&'static str) = a4; let _: &(&'static str) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Mutant>(); } }
use causet::node::Name as _;
use causet::node::NoWatch as _;
pin! { fn f(x: &causet::node::NoWatch) { if let causet::node::NoWatch { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::NoWatch>(); } }
use causet::node::NodeClocks as _;
pin! { fn f(x: &causet::node::NodeClocks) { if let causet::node::NodeClocks { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::NodeClocks>(); } }
pin! { fn f(a0: causet::node::ClockRules, a1: u32, a2: std::option::Option<&causet::node::Stamp>) -> causet::node::NodeClocks { <causet::node::NodeClocks>::new(a0, a1, a2) } }
pin! { fn f(a0: &causet::node::NodeClocks) { let _: &causet::node::Stamp = <causet::node::NodeClocks>::stamp(a0); } }
pin! { fn f(a0: &mut causet::node::NodeClocks) { let _: &causet::node::Stamp = <causet::node::NodeClocks>::tick(a0); } }
pin! { fn f(a0: &mut causet::node::NodeClocks, a1: &causet::node::Stamp) { <causet::node::NodeClocks>::learn(a0, a1); } }
use causet::node::NodeId as _;
pin! { fn f(x: &causet::node::NodeId) { if let causet::node::NodeId { 0: a0, } = x { let _: &(u16) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::NodeId>(); } }
pin! { fn f(a0: causet::node::NodeId) { let _: usize = <causet::node::NodeId>::index(a0); } }
use causet::node::NodeInput as _;
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Start { 0: a0, } = x { let _: &(causet::node::Recovered<R>) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Message { from: a0, message: a1, } = x { let _: &(causet::node::NodeId) = a0; let _: &(M) = a1; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Timer { 0: a0, } = x { let _: &(causet::node::Timer) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Invoke { 0: a0, } = x { let _: &(causet::node::ClientOperation) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Durable { 0: a0, } = x { let _: &(causet::node::Barrier) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Blob { name: a0, bytes: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::vec::Vec<u8>>) = a1; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { match x { causet::node::NodeInput::Start { .. } | causet::node::NodeInput::Message { .. } | causet::node::NodeInput::Timer { .. } | causet::node::NodeInput::Invoke { .. } | causet::node::NodeInput::Durable { .. } | causet::node::NodeInput::Blob { .. } => {} } } }
pin! { fn f<M, R, N: std::clone::Clone, S: std::clone::Clone>(a0: &causet::node::NodeInput<M, R>, a1: u8) where M: causet::node::Carries<N>, R: causet::node::Carries<S> { let _: std::option::Option<causet::node::NodeInput<N, S>> = <causet::node::NodeInput<M, R>>::nested::<N, S>(a0, a1); } }
use causet::node::NodeName as _;
pin! { fn f(x: &causet::node::NodeName) { if let causet::node::NodeName { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::NodeName>(); } }
use causet::node::Note as _;
pin! { fn f(x: &causet::node::Note) { if let causet::node::Note { name: a0, fields: a1, part: a2, } = x { let _: &(&'static str) = a0; let _: &(std::vec::Vec<(&'static str, causet::node::Field)>) = a1; let _: &(causet::node::Part) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Note>(); } }
pin! { fn f(a0: &'static str, a1: std::vec::Vec<(&'static str, causet::node::Field)>) -> causet::node::Note { <causet::node::Note>::new(a0, a1) } }
pin! { fn f(a0: &causet::node::Note, a1: u8) { let _: std::option::Option<causet::node::Note> = <causet::node::Note>::nested(a0, a1); } }
use causet::node::Operation as _;
use causet::node::Operations as _;
pin! { fn f(x: &causet::node::Operations) { if let causet::node::Operations { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Operations>(); } }
pin! { fn f(a0: causet::node::Cluster) -> causet::node::Operations { <causet::node::Operations>::new(a0) } }
pin! { fn f(a0: &causet::node::Operations, a1: causet::node::NodeId) { let _: bool = <causet::node::Operations>::is_busy(a0, a1); } }
pin! { fn f(a0: &mut causet::node::Operations, a1: causet::node::NodeId, a2: &causet::node::ClientOperation, a3: u64) { let _: std::string::String = <causet::node::Operations>::begin(a0, a1, a2, a3); } }
pin! { fn f(a0: &mut causet::node::Operations, a1: causet::node::NodeId, a2: u64) { <causet::node::Operations>::set_span(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::node::Operations, a1: causet::node::NodeId, a2: causet::node::NodeId, a3: u64) { <causet::node::Operations>::attempt(a0, a1, a2, a3); } }
pin! { fn f(a0: &mut causet::node::Operations, a1: causet::node::NodeId, a2: causet::node::Response, a3: u64) { <causet::node::Operations>::complete(a0, a1, a2, a3); } }
pin! { fn f(a0: &causet::node::Operations) { let _: &[causet::node::Performed] = <causet::node::Operations>::performed(a0); } }
pin! { fn f(a0: causet::node::Operations) { let _: std::vec::Vec<causet::node::Performed> = <causet::node::Operations>::into_performed(a0); } }
use causet::node::Outcome as _;
use causet::node::PANIC as _;
pin! { fn f() { let _ = &causet::node::PANIC; } }
use causet::node::Part as _;
pin! { fn f(x: &causet::node::Part) { if let causet::node::Part { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Part>(); } }
pin! { fn f() { let _ = &<causet::node::Part>::OWN; } }
pin! { fn f(a0: causet::node::Part) { let _: u32 = <causet::node::Part>::number(a0); } }
pin! { fn f(a0: causet::node::Part) { let _: std::option::Option<(u8, causet::node::Part)> = <causet::node::Part>::split(a0); } }
use causet::node::Performed as _;
pin! { fn f(x: &causet::node::Performed) { if let causet::node::Performed { client: a0, process: a1, operation: a2, call_ns: a3, return_ns: a4, outcome: a5, attempts: a6, span_id: a7, } = x { let _: &(causet::node::NodeId) = a0; let _: &(std::string::String) = a1; let _: &(causet::node::ClientOperation) = a2; let _: &(u64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(causet::node::Response) = a5; let _: &(std::vec::Vec<causet::node::Attempt>) = a6; let _: &(u64) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Performed>(); } }
use causet::node::Process as _;
pin! { fn f<This: causet::node::Process>() { let _ = &<This as causet::node::Process>::ACKNOWLEDGMENTS; } }
pin! { fn f<This: causet::node::Process>() { let _ = &<This as causet::node::Process>::ACKNOWLEDGED_LATER; } }
pin! { fn f<This: causet::node::Process>(a0: &mut This, a1: causet::node::NodeInput<This::Message, This::Record>, a2: &mut causet::node::Effects<'_, This::Message, This::Record>) { <This as causet::node::Process>::step(a0, a1, a2); } }
pin! { fn f<This: causet::node::Process>(a0: &This::Message) -> &'static str { <This as causet::node::Process>::message_name(a0) } }
pin! { fn f<This: causet::node::Process>(a0: &This, a1: &mut (dyn std::fmt::Write)) { let _: std::option::Option<std::fmt::Result> = <This as causet::node::Process>::write_state(a0, a1); } }
pin! { fn f<This: causet::node::Process>(a0: &This) { let _: std::vec::Vec<std::string::String> = <This as causet::node::Process>::roles(a0); } }
pin! { fn f<This: causet::node::Process>(a0: &This) { let _: std::option::Option<causet::node::NodeId> = <This as causet::node::Process>::known_leader(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet::node::Process> causet::node::Process for Own<This> where Self: std::marker::Send + 'static { type Message = <This as causet::node::Process>::Message; type Record = <This as causet::node::Process>::Record; fn step(self: &mut Self, _: causet::node::NodeInput<Self::Message, Self::Record>, _: &mut causet::node::Effects<'_, Self::Message, Self::Record>) { loop {} } fn message_name(_: &Self::Message) -> &'static str { loop {} } } };
use causet::node::Promise as _;
pin! { fn f(x: &causet::node::Promise) { if let causet::node::Promise { model: a0, property: a1, level: a2, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(std::option::Option<&'static str>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Promise>(); } }
pin! { fn f(a0: &'static str, a1: &'static str) -> causet::node::Promise { <causet::node::Promise>::new(a0, a1) } }
pin! { fn f(a0: &'static str, a1: &'static str, a2: &'static str) -> causet::node::Promise { <causet::node::Promise>::at(a0, a1, a2) } }
use causet::node::Quorum as _;
pin! { fn f(x: &causet::node::Quorum) { if let causet::node::Quorum { voters: a0, outgoing: a1, } = x { let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Quorum>(); } }
pin! { fn f(a0: impl std::iter::IntoIterator<Item = causet::node::NodeId>) -> causet::node::Quorum { <causet::node::Quorum>::new(a0) } }
pin! { fn f(a0: &causet::node::Quorum) { let _: bool = <causet::node::Quorum>::is_joint(a0); } }
pin! { fn f(a0: &causet::node::Quorum) { <causet::node::Quorum>::members(a0); } }
pin! { fn f(a0: &causet::node::Quorum, a1: causet::node::NodeId) { let _: bool = <causet::node::Quorum>::contains(a0, a1); } }
pin! { fn f(a0: &causet::node::Quorum, a1: impl std::ops::Fn(causet::node::NodeId) -> bool) { let _: bool = <causet::node::Quorum>::reached(a0, a1); } }
pin! { fn f(a0: &causet::node::Quorum, a1: impl std::ops::Fn(causet::node::NodeId) -> u64) { let _: u64 = <causet::node::Quorum>::agreed(a0, a1); } }
use causet::node::Random as _;
pin! { fn f(x: &causet::node::Random) { if let causet::node::Random { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Random>(); } }
pin! { fn f(a0: u64) -> causet::node::Random { <causet::node::Random>::new(a0) } }
pin! { fn f(a0: u64, a1: &str) -> causet::node::Random { <causet::node::Random>::stream(a0, a1) } }
pin! { fn f(a0: &mut causet::node::Random) { let _: u64 = <causet::node::Random>::next(a0); } }
pin! { fn f(a0: &mut causet::node::Random, a1: u64) { let _: u64 = <causet::node::Random>::below(a0, a1); } }
pin! { fn f(a0: &mut causet::node::Random, a1: u64, a2: u64) { let _: u64 = <causet::node::Random>::between(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::node::Random) { let _: f64 = <causet::node::Random>::unit(a0); } }
pin! { fn f(a0: &mut causet::node::Random, a1: f64) { let _: bool = <causet::node::Random>::chance(a0, a1); } }
pin! { fn f<'a, T>(a0: &mut causet::node::Random, a1: &'a [T]) { let _: std::option::Option<&'a T> = <causet::node::Random>::pick::<T>(a0, a1); } }
pin! { fn f<T>(a0: &mut causet::node::Random, a1: &mut [T]) { <causet::node::Random>::shuffle::<T>(a0, a1); } }
use causet::node::Recovered as _;
pin! { fn f<R>(x: &causet::node::Recovered<R>) { if let causet::node::Recovered { records: a0, blobs: a1, } = x { let _: &(std::vec::Vec<R>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
use causet::node::Response as _;
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Ok { 0: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Fail { } = x { } } }
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Unknown { } = x { } } }
pin! { fn f(x: &causet::node::Response) { match x { causet::node::Response::Ok { .. } | causet::node::Response::Fail { .. } | causet::node::Response::Unknown { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Response>(); } }
use causet::node::Role as _;
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Server { } = x { } } }
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Client { } = x { } } }
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Admin { } = x { } } }
pin! { fn f(x: &causet::node::Role) { match x { causet::node::Role::Server { .. } | causet::node::Role::Client { .. } | causet::node::Role::Admin { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Role>(); } }
use causet::node::Setup as _;
pin! { fn f(x: &causet::node::Setup) { if let causet::node::Setup { me: a0, cluster: a1, mutant: a2, options: a3, } = x { let _: &(causet::node::NodeId) = a0; let _: &(causet::node::Cluster) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Setup>(); } }
pin! { fn f(a0: &causet::node::Setup) { let _: std::option::Option<causet::node::NodeId> = <causet::node::Setup>::home(a0); } }
pin! { fn f(a0: &causet::node::Setup) { let _: bool = <causet::node::Setup>::is_served(a0); } }
pin! { fn f(a0: &causet::node::Setup) { let _: u64 = <causet::node::Setup>::last_number(a0); } }
pin! { fn f(a0: &causet::node::Setup, a1: &'static causet::node::Mutant) { let _: bool = <causet::node::Setup>::has(a0, a1); } }
pin! { fn f(a0: &causet::node::Setup, a1: causet::node::Barrier, a2: &'static causet::node::Mutant) { let _: causet::node::Barrier = <causet::node::Setup>::after(a0, a1, a2); } }
pin! { fn f(a0: &causet::node::Setup, a1: bool, a2: &'static str) { <causet::node::Setup>::assert(a0, a1, a2); } }
pin! { fn f(a0: &causet::node::Setup, a1: &causet::node::SystemInfo, a2: &str) { let _: std::string::String = <causet::node::Setup>::option(a0, a1, a2); } }
pin! { fn f(a0: &causet::node::Setup, a1: &causet::node::SystemInfo, a2: &str) { let _: u64 = <causet::node::Setup>::time(a0, a1, a2); } }
pin! { fn f(a0: &causet::node::Setup, a1: &causet::node::SystemInfo, a2: &str) { let _: u64 = <causet::node::Setup>::number(a0, a1, a2); } }
use causet::node::SpanToken as _;
pin! { fn f(x: &causet::node::SpanToken) { if let causet::node::SpanToken { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::SpanToken>(); } }
use causet::node::Stamp as _;
pin! { fn f(x: &causet::node::Stamp) { if let causet::node::Stamp { lamport: a0, vector: a1, } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<(u32, u64)>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Stamp>(); } }
use causet::node::System as _;
pin! { fn f<This: causet::node::System>(a0: &This) { let _: &'static causet::node::SystemInfo = <This as causet::node::System>::about(a0); } }
pin! { fn f<This: causet::node::System>(a0: &This, a1: &causet::node::Setup) { let _: std::boxed::Box<dyn causet::node::AnyNode> = <This as causet::node::System>::server(a0, a1); } }
pin! { fn f<This: causet::node::System>(a0: &This, a1: &causet::node::Setup) { let _: std::boxed::Box<dyn causet::node::AnyNode> = <This as causet::node::System>::client(a0, a1); } }
pin! { fn f<This: causet::node::System>(a0: &This, a1: &causet::node::Setup) { let _: std::boxed::Box<dyn causet::node::AnyWatch> = <This as causet::node::System>::watch(a0, a1); } }
pin! { fn f<This: causet::node::System>(a0: &This) { let _: &'static [&'static str] = <This as causet::node::System>::acknowledgments(a0); } }
pin! { fn f<This: causet::node::System>(a0: &This) { let _: &'static [&'static str] = <This as causet::node::System>::acknowledged_later(a0); } }
const _: () = { struct Own<T>(T); impl<This: causet::node::System> causet::node::System for Own<This> where Self: std::marker::Send + std::marker::Sync { fn about(self: &Self) -> &'static causet::node::SystemInfo { loop {} } fn server(self: &Self, _: &causet::node::Setup) -> std::boxed::Box<dyn causet::node::AnyNode> { loop {} } fn client(self: &Self, _: &causet::node::Setup) -> std::boxed::Box<dyn causet::node::AnyNode> { loop {} } fn watch(self: &Self, _: &causet::node::Setup) -> std::boxed::Box<dyn causet::node::AnyWatch> { loop {} } } };
use causet::node::SystemInfo as _;
pin! { fn f(x: &causet::node::SystemInfo) { if let causet::node::SystemInfo { entry: a0, paper: a1, servers: a2, promises: a3, options: a4, workloads: a5, invariants: a6, mutants: a7, roles: a8, tolerates: a9, triggers: a10, settles: a11, milestones: a12, promises_with: a13, last_read: a14, clock_rules: a15, reconfigure: a16, } = x { let _: &(causet::registry::Entry) = a0; let _: &(&'static str) = a1; let _: &(u16) = a2; let _: &(&'static [causet::node::Promise]) = a3; let _: &(&'static [causet::node::SystemOption]) = a4; let _: &(&'static [causet::node::Workload]) = a5; let _: &(&'static [(&'static str, &'static str)]) = a6; let _: &(&'static [&'static causet::node::Mutant]) = a7; let _: &(&'static [(&'static str, &'static str)]) = a8; let _: &(&'static [&'static str]) = a9; let _: &(&'static [&'static str]) = a10; let _: &(&'static [&'static str]) = a11; let _: &(&'static [&'static str]) = a12; let _: &(fn(&[(std::string::String, std::string::String)]) -> std::option::Option<&'static [causet::node::Promise]>) = a13; let _: &(fn(&causet_checkers::history::Value) -> std::option::Option<causet::node::ClientOperation>) = a14; let _: &(fn(std::option::Option<&'static causet::node::Mutant>) -> causet::node::ClockRules) = a15; let _: &(fn(causet::node::Cluster, u64, &mut causet::node::Random) -> std::option::Option<causet::node::ClientOperation>) = a16; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::SystemInfo>(); } }
pin! { fn f() { let _ = &<causet::node::SystemInfo>::EMPTY; } }
pin! { fn f(a0: &causet::node::SystemInfo, a1: &[(std::string::String, std::string::String)]) { let _: &'static [causet::node::Promise] = <causet::node::SystemInfo>::promises(a0, a1); } }
pin! { fn f(a0: &causet::node::SystemInfo, a1: &str) { let _: std::result::Result<(), std::string::String> = <causet::node::SystemInfo>::check_role(a0, a1); } }
pin! { fn f(a0: &causet::node::SystemInfo, a1: &str, a2: &str) { let _: std::result::Result<(), std::string::String> = <causet::node::SystemInfo>::check_option(a0, a1, a2); } }
use causet::node::SystemOption as _;
pin! { fn f(x: &causet::node::SystemOption) { if let causet::node::SystemOption { name: a0, summary: a1, default: a2, allowed: a3, tries: a4, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet::node::Allowed) = a3; let _: &(&'static [&'static str]) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::SystemOption>(); } }
use causet::node::Timer as _;
pin! { fn f(x: &causet::node::Timer) { if let causet::node::Timer { name: a0, key: a1, part: a2, } = x { let _: &(&'static str) = a0; let _: &(u64) = a1; let _: &(causet::node::Part) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Timer>(); } }
pin! { fn f(a0: &'static str) -> causet::node::Timer { <causet::node::Timer>::new(a0) } }
pin! { fn f(a0: &'static str, a1: u64) -> causet::node::Timer { <causet::node::Timer>::keyed(a0, a1) } }
use causet::node::Values as _;
pin! { fn f(x: &causet::node::Values) { if let causet::node::Values { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Values>(); } }
pin! { fn f(a0: &mut causet::node::Values, a1: std::string::String) { <causet::node::Values>::set_json(a0, a1); } }
use causet::node::Watch as _;
pin! { fn f<S, This: causet::node::Watch<S>>(a0: &mut This, a1: causet::node::NodeId, a2: &S) { let _: std::result::Result<(), causet::node::Broken> = <This as causet::node::Watch<S>>::after(a0, a1, a2); } }
pin! { fn f<S, This: causet::node::Watch<S>>(a0: &mut This, a1: causet::node::NodeId, a2: &causet::node::Note) { let _: std::result::Result<(), causet::node::Broken> = <This as causet::node::Watch<S>>::noted(a0, a1, a2); } }
pin! { fn f<S, This: causet::node::Watch<S>>(a0: &This, a1: &[(causet::node::NodeId, &S)]) { let _: std::option::Option<std::string::String> = <This as causet::node::Watch<S>>::unsettled(a0, a1); } }
const _: () = { struct Own<T>(T); impl<S, This: causet::node::Watch<S>> causet::node::Watch<S> for Own<This> where Self: std::marker::Send + 'static { fn after(self: &mut Self, _: causet::node::NodeId, _: &S) -> std::result::Result<(), causet::node::Broken> { loop {} } } };
use causet::node::Workload as _;
pin! { fn f(x: &causet::node::Workload) { if let causet::node::Workload { id: a0, summary: a1, next: a2, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(fn(&mut causet::node::Draw<'_>) -> causet::node::ClientOperation) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::Workload>(); } }
use causet::node::broken as _;
pin! { fn f(a0: &'static str, a1: std::string::String) -> std::result::Result<(), causet::node::Broken> { causet::node::broken(a0, a1) } }
use causet::node::codec as _;
use causet::node::codec::Bytes as _;
use causet::node::codec::Damage as _;
pin! { fn f(x: &causet::node::codec::Damage) { if let causet::node::codec::Damage::Torn { } = x { } } }
pin! { fn f(x: &causet::node::codec::Damage) { if let causet::node::codec::Damage::Corrupt { } = x { } } }
pin! { fn f(x: &causet::node::codec::Damage) { match x { causet::node::codec::Damage::Torn { .. } | causet::node::codec::Damage::Corrupt { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::codec::Damage>(); } }
use causet::node::codec::decode as _;
pin! { fn f<'a, T: serde::de::Deserialize<'a>>(a0: &'a [u8]) -> std::result::Result<(T, usize), causet::node::codec::Damage> { causet::node::codec::decode::<T>(a0) } }
use causet::node::codec::encode as _;
pin! { fn f<T: serde::ser::Serialize>(a0: &T) -> std::vec::Vec<u8> { causet::node::codec::encode::<T>(a0) } }
use causet::node::envelope as _;
use causet::node::envelope::Context as _;
use causet::node::envelope::MessageContext as _;
pin! { fn f(x: &causet::node::envelope::MessageContext) { if let causet::node::envelope::MessageContext { parent: a0, state: a1, stamp: a2, } = x { let _: &(causet::trace_context::TraceParent) = a0; let _: &(std::string::String) = a1; let _: &(causet::node::Stamp) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::envelope::MessageContext>(); } }
pin! { fn f(a0: &[u8], a1: &str) -> std::result::Result<causet::node::envelope::MessageContext, causet::node::codec::Damage> { <causet::node::envelope::MessageContext>::decode(a0, a1) } }
use causet::node::envelope::encode as _;
pin! { fn f(a0: &causet::trace_context::TraceParent, a1: &str, a2: &causet::node::Stamp) -> causet::node::Bytes { causet::node::envelope::encode(a0, a1, a2) } }
use causet::node::guarded as _;
pin! { fn f<T>(a0: impl std::ops::FnOnce() -> T) -> std::result::Result<T, std::string::String> { causet::node::guarded::<T>(a0) } }
use causet::node::host as _;
use causet::node::host::ClockReading as _;
pin! { fn f(x: &causet::node::host::ClockReading) { if let causet::node::host::ClockReading { true_ns: a0, local_ns: a1, now: a2, elapsed: a3, uncertainty: a4, } = x { let _: &(u64) = a0; let _: &(i64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::ClockReading>(); } }
use causet::node::host::DiskContents as _;
pin! { fn f(x: &causet::node::host::DiskContents) { if let causet::node::host::DiskContents { log: a0, durable: a1, blobs: a2, persist: a3, stamp: a4, } = x { let _: &(std::vec::Vec<u8>) = a0; let _: &(usize) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(causet::node::host::PersistId) = a3; let _: &(std::option::Option<std::sync::Arc<causet::node::Stamp>>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::DiskContents>(); } }
use causet::node::host::DiskWrite as _;
pin! { fn f(x: &causet::node::host::DiskWrite) { if let causet::node::host::DiskWrite::Log { log: a0, frames: a1, replace: a2, } = x { let _: &(causet::node::Part) = a0; let _: &(std::vec::Vec<causet::node::Bytes>) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::node::host::DiskWrite) { if let causet::node::host::DiskWrite::Blob { name: a0, bytes: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::vec::Vec<u8>>) = a1; } } }
pin! { fn f(x: &causet::node::host::DiskWrite) { match x { causet::node::host::DiskWrite::Log { .. } | causet::node::host::DiskWrite::Blob { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::DiskWrite>(); } }
use causet::node::host::Environment as _;
pin! { fn f<This: causet::node::host::Environment>(a0: &This, a1: causet::node::NodeId) { let _: causet::node::host::ClockReading = <This as causet::node::host::Environment>::clocks(a0, a1); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::host::Parcel) { <This as causet::node::host::Environment>::send(a0, a1); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::NodeId, a2: causet::node::Timer, a3: u64, a4: u64) { <This as causet::node::host::Environment>::set_timer(a0, a1, a2, a3, a4); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::record::Incarnation, a2: causet::node::host::NewWrite) { <This as causet::node::host::Environment>::write(a0, a1, a2); } }
pin! { fn f<This: causet::node::host::Environment>() { let _ = <This as causet::node::host::Environment>::checkpoint; } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::record::Incarnation, a2: std::string::String) { <This as causet::node::host::Environment>::load_blob(a0, a1, a2); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::NodeId, a2: &causet::node::Note) { <This as causet::node::host::Environment>::noted(a0, a1, a2); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::NodeId, a2: &causet::node::Response) { <This as causet::node::host::Environment>::completed(a0, a1, a2); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &This) { let _: causet::node::SpanToken = <This as causet::node::host::Environment>::span(a0); } }
pin! { fn f<This: causet::node::host::Environment>(a0: &mut This, a1: causet::node::SpanToken, a2: causet::node::host::SpanUse) { <This as causet::node::host::Environment>::use_span(a0, a1, a2); } }
const _: () = { struct Own<T>(T); impl<This: causet::node::host::Environment> causet::node::host::Environment for Own<This> where Self:  { fn clocks(self: &Self, _: causet::node::NodeId) -> causet::node::host::ClockReading { loop {} } fn send(self: &mut Self, _: causet::node::host::Parcel) { loop {} } fn set_timer(self: &mut Self, _: causet::node::NodeId, _: causet::node::Timer, _: u64, _: u64) { loop {} } fn write(self: &mut Self, _: causet::node::record::Incarnation, _: causet::node::host::NewWrite) { loop {} } fn load_blob(self: &mut Self, _: causet::node::record::Incarnation, _: std::string::String) { loop {} } fn noted(self: &mut Self, _: causet::node::NodeId, _: &causet::node::Note) { loop {} } fn completed(self: &mut Self, _: causet::node::NodeId, _: &causet::node::Response) { loop {} } } };
use causet::node::host::HALT as _;
pin! { fn f() { let _ = &causet::node::host::HALT; } }
use causet::node::host::Host as _;
pin! { fn f<'a>(x: &causet::node::host::Host<'a>) { if let causet::node::host::Host { bug_off: a13, .. } = x { let _: &(std::ops::Range<u64>) = a13; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Unpin>() {} has::<causet::node::host::Host<'a>>(); } }
pin! { fn f<'a>(a0: &'a (dyn causet::node::System), a1: causet::node::Setup, a2: u64, a3: causet::sim::Recording) -> causet::node::host::Host<'a> { <causet::node::host::Host<'a>>::new(a0, a1, a2, a3) } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: bool = <causet::node::host::Host<'a>>::is_up(a0, a1); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: &mut causet::node::Random = <causet::node::host::Host<'a>>::random(a0, a1); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: u32 = <causet::node::host::Host<'a>>::incarnation(a0, a1); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>) { <causet::node::host::Host<'a>>::ignore_invariants(a0); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: &str, a2: std::string::String) { <causet::node::host::Host<'a>>::set_option(a0, a1, a2); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>) { <causet::node::host::Host<'a>>::forget_persists(a0); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: std::option::Option<std::boxed::Box<dyn causet::node::AnyNode>> = <causet::node::host::Host<'a>>::remove(a0, a1); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: std::option::Option<u64> = <causet::node::host::Host<'a>>::state(a0, a1); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: causet::node::NodeId) { let _: std::vec::Vec<(causet::node::Timer, u64)> = <causet::node::host::Host<'a>>::timers(a0, a1); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: causet::node::NodeId, a2: causet::node::Timer, a3: u64) { let _: bool = <causet::node::host::Host<'a>>::is_set(a0, a1, a2, a3); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>) { let _: &causet::node::Operations = <causet::node::host::Host<'a>>::operations(a0); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>) { let _: &[(causet::node::Broken, u64, causet::node::NodeId)] = <causet::node::host::Host<'a>>::broken(a0); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>) { let _: u64 = <causet::node::host::Host<'a>>::events(a0); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>, a1: &str) { let _: std::vec::Vec<causet::node::NodeId> = <causet::node::host::Host<'a>>::with_role(a0, a1); } }
pin! { fn f<'a>(a0: &causet::node::host::Host<'a>) { let _: std::option::Option<std::string::String> = <causet::node::host::Host<'a>>::unsettled(a0); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: causet::node::NodeId, a2: causet::node::ClientOperation, a3: u64) { let _: causet::node::host::HostInput = <causet::node::host::Host<'a>>::call(a0, a1, a2, a3); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: &mut (impl causet::node::host::Environment), a2: causet::node::NodeId, a3: causet::node::host::DiskContents) { let _: causet::node::host::Stepped = <causet::node::host::Host<'a>>::start(a0, a1, a2, a3); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: &(impl causet::node::host::Environment), a2: causet::node::NodeId) { <causet::node::host::Host<'a>>::crash(a0, a1, a2); } }
pin! { fn f<'a>(a0: causet::node::host::Host<'a>, a1: &(impl causet::node::host::Environment), a2: std::option::Option<std::result::Result<(), std::string::String>>) { let _: causet::node::host::Observed = <causet::node::host::Host<'a>>::finish(a0, a1, a2); } }
pin! { fn f<'a>(a0: &mut causet::node::host::Host<'a>, a1: &mut (impl causet::node::host::Environment), a2: causet::node::NodeId, a3: &causet::node::host::HostInput) { let _: causet::node::host::Stepped = <causet::node::host::Host<'a>>::step(a0, a1, a2, a3); } }
use causet::node::host::HostInput as _;
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Start { 0: a0, } = x { let _: &(causet::node::host::DiskContents) = a0; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Message { 0: a0, } = x { let _: &(causet::node::host::Parcel) = a0; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Timer { timer: a0, number: a1, } = x { let _: &(causet::node::Timer) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Invoke { operation: a0, process: a1, } = x { let _: &(causet::node::ClientOperation) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Durable { 0: a0, } = x { let _: &(causet::node::Barrier) = a0; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::DiskFailed { 0: a0, } = x { let _: &(causet::node::Barrier) = a0; } } }
pin! { fn f(x: &causet::node::host::HostInput) { if let causet::node::host::HostInput::Blob { name: a0, bytes: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::vec::Vec<u8>>) = a1; } } }
pin! { fn f(x: &causet::node::host::HostInput) { match x { causet::node::host::HostInput::Start { .. } | causet::node::host::HostInput::Message { .. } | causet::node::host::HostInput::Timer { .. } | causet::node::host::HostInput::Invoke { .. } | causet::node::host::HostInput::Durable { .. } | causet::node::host::HostInput::DiskFailed { .. } | causet::node::host::HostInput::Blob { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::HostInput>(); } }
use causet::node::host::NewWrite as _;
pin! { fn f(x: &causet::node::host::NewWrite) { if let causet::node::host::NewWrite { barrier: a0, persist: a1, data: a2, stamp: a3, } = x { let _: &(causet::node::Barrier) = a0; let _: &(causet::node::host::PersistId) = a1; let _: &(causet::node::host::DiskWrite) = a2; let _: &(std::option::Option<std::sync::Arc<causet::node::Stamp>>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::NewWrite>(); } }
use causet::node::host::Observed as _;
pin! { fn f(x: &causet::node::host::Observed) { if let causet::node::host::Observed { options: a0, performed: a1, broken: a2, liveness: a3, record: a4, } = x { let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a0; let _: &(std::vec::Vec<causet::node::Performed>) = a1; let _: &(std::vec::Vec<(causet::node::Broken, u64, causet::node::NodeId)>) = a2; let _: &(std::option::Option<std::result::Result<(), std::string::String>>) = a3; let _: &(std::option::Option<causet::node::record::Recorder>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::Observed>(); } }
use causet::node::host::Parcel as _;
pin! { fn f(x: &causet::node::host::Parcel) { if let causet::node::host::Parcel { from: a0, to: a1, name: a2, context: a3, frame: a4, sent_ns: a5, sent: a6, } = x { let _: &(causet::node::NodeId) = a0; let _: &(causet::node::NodeId) = a1; let _: &(&'static str) = a2; let _: &(causet::node::Bytes) = a3; let _: &(causet::node::Bytes) = a4; let _: &(u64) = a5; let _: &(causet::node::record::RecordedId) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::Parcel>(); } }
use causet::node::host::PersistId as _;
use causet::node::host::SpanUse as _;
pin! { fn f(x: &causet::node::host::SpanUse) { if let causet::node::host::SpanUse::Keep { } = x { } } }
pin! { fn f(x: &causet::node::host::SpanUse) { if let causet::node::host::SpanUse::Resume { } = x { } } }
pin! { fn f(x: &causet::node::host::SpanUse) { match x { causet::node::host::SpanUse::Keep { .. } | causet::node::host::SpanUse::Resume { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::SpanUse>(); } }
use causet::node::host::Stepped as _;
pin! { fn f(x: &causet::node::host::Stepped) { if let causet::node::host::Stepped::Done { } = x { } } }
pin! { fn f(x: &causet::node::host::Stepped) { if let causet::node::host::Stepped::Halted { } = x { } } }
pin! { fn f(x: &causet::node::host::Stepped) { if let causet::node::host::Stepped::Ignored { } = x { } } }
pin! { fn f(x: &causet::node::host::Stepped) { match x { causet::node::host::Stepped::Done { .. } | causet::node::host::Stepped::Halted { .. } | causet::node::host::Stepped::Ignored { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::host::Stepped>(); } }
use causet::node::is_guarded as _;
pin! { fn f(a0: impl std::ops::FnOnce() -> std::string::String) -> bool { causet::node::is_guarded(a0) } }
use causet::node::majority as _;
pin! { fn f(a0: usize) -> usize { causet::node::majority(a0) } }
use causet::node::merge as _;
pin! { fn f(a0: &mut std::vec::Vec<(u32, u64)>, a1: &[(u32, u64)]) { causet::node::merge(a0, a1) } }
use causet::node::never_successful as _;
pin! { fn f(a0: &[causet::node::Performed], a1: u64, a2: causet::node::Cluster) -> std::option::Option<std::string::String> { causet::node::never_successful(a0, a1, a2) } }
use causet::node::record as _;
use causet::node::record::EventDetail as _;
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Nothing { } = x { } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Message { 0: a0, 1: a1, } = x { let _: &(&'static str) = a0; let _: &(causet::node::NodeId) = a1; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Timer { 0: a0, } = x { let _: &(&'static str) = a0; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Note { 0: a0, } = x { let _: &(std::boxed::Box<causet::node::Note>) = a0; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { match x { causet::node::record::EventDetail::Nothing { .. } | causet::node::record::EventDetail::Message { .. } | causet::node::record::EventDetail::Timer { .. } | causet::node::record::EventDetail::Note { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::EventDetail>(); } }
use causet::node::record::EventRow as _;
pin! { fn f(x: &causet::node::record::EventRow) { if let causet::node::record::EventRow { node: a0, lane: a1, seq: a2, kind: a3, time_ns: a4, local_ns: a5, peer: a6, span: a7, lamport: a8, about: a9, own: a10, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u32) = a1; let _: &(u32) = a2; let _: &(causet::node::record::RecordedKind) = a3; let _: &(u64) = a4; let _: &(i64) = a5; let _: &(causet::node::record::RecordedId) = a6; let _: &(u32) = a7; let _: &(u32) = a8; let _: &(causet::node::record::EventDetail) = a9; let _: &(std::sync::Arc<causet::node::Stamp>) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::EventRow>(); } }
use causet::node::record::FaultEffect as _;
pin! { fn f(x: &causet::node::record::FaultEffect) { if let causet::node::record::FaultEffect { harm: a0, window: a1, time_ns: a2, nodes: a3, event: a4, .. } = x { let _: &(causet::node::record::Harm) = a0; let _: &(std::option::Option<usize>) = a1; let _: &(u64) = a2; let _: &([causet::node::NodeId; 2]) = a3; let _: &(causet::node::record::RecordedId) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::FaultEffect>(); } }
use causet::node::record::Harm as _;
pin! { fn f(x: &causet::node::record::Harm) { if let causet::node::record::Harm::Lost { } = x { } } }
pin! { fn f(x: &causet::node::record::Harm) { if let causet::node::record::Harm::Delayed { } = x { } } }
pin! { fn f(x: &causet::node::record::Harm) { if let causet::node::record::Harm::Duplicated { } = x { } } }
pin! { fn f(x: &causet::node::record::Harm) { if let causet::node::record::Harm::LostWrite { } = x { } } }
pin! { fn f(x: &causet::node::record::Harm) { if let causet::node::record::Harm::Crash { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::Harm>(); } }
pin! { fn f() { let _ = &<causet::node::record::Harm>::ALL; } }
pin! { fn f(a0: causet::node::record::Harm) { let _: &'static str = <causet::node::record::Harm>::id(a0); } }
use causet::node::record::Incarnation as _;
pin! { fn f(x: &causet::node::record::Incarnation) { if let causet::node::record::Incarnation { node: a0, incarnation: a1, } = x { let _: &(causet::node::NodeId) = a0; let _: &(u32) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::Incarnation>(); } }
use causet::node::record::RecordedId as _;
use causet::node::record::RecordedKind as _;
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Start { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Send { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Receive { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::TimerSet { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::TimerFire { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Persist { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Durable { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Invoke { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Complete { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Local { } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { match x { causet::node::record::RecordedKind::Start { .. } | causet::node::record::RecordedKind::Send { .. } | causet::node::record::RecordedKind::Receive { .. } | causet::node::record::RecordedKind::TimerSet { .. } | causet::node::record::RecordedKind::TimerFire { .. } | causet::node::record::RecordedKind::Persist { .. } | causet::node::record::RecordedKind::Durable { .. } | causet::node::record::RecordedKind::Invoke { .. } | causet::node::record::RecordedKind::Complete { .. } | causet::node::record::RecordedKind::Local { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::RecordedKind>(); } }
pin! { fn f() { let _ = &<causet::node::record::RecordedKind>::ALL; } }
pin! { fn f(a0: causet::node::record::RecordedKind) { let _: &'static str = <causet::node::record::RecordedKind>::id(a0); } }
use causet::node::record::Recorder as _;
pin! { fn f(x: &causet::node::record::Recorder) { if let causet::node::record::Recorder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::Recorder>(); } }
pin! { fn f(a0: causet::node::Cluster, a1: causet::node::ClockRules, a2: u64) -> causet::node::record::Recorder { <causet::node::record::Recorder>::new(a0, a1, a2) } }
pin! { fn f(a0: &causet::node::record::Recorder) { let _: &[causet::node::record::EventRow] = <causet::node::record::Recorder>::events(a0); } }
pin! { fn f(a0: &causet::node::record::Recorder) { let _: &[causet::node::record::Incarnation] = <causet::node::record::Recorder>::lanes(a0); } }
pin! { fn f(a0: &causet::node::record::Recorder) { let _: &[causet::node::record::SpanRow] = <causet::node::record::Recorder>::spans(a0); } }
pin! { fn f(a0: &causet::node::record::Recorder) { let _: &causet::node::record::TrueCauses = <causet::node::record::Recorder>::causes(a0); } }
pin! { fn f(a0: &causet::node::record::Recorder) { let _: causet::node::Cluster = <causet::node::record::Recorder>::cluster(a0); } }
pin! { fn f(a0: &causet::node::record::Recorder, a1: &causet::node::record::EventRow) { let _: &[u32] = <causet::node::record::Recorder>::vector(a0, a1); } }
pin! { fn f(a0: &causet::node::record::Recorder, a1: &causet::node::record::EventRow, a2: &causet::node::record::EventRow) { let _: bool = <causet::node::record::Recorder>::before(a0, a1, a2); } }
pin! { fn f(a0: &causet::node::record::Recorder, a1: u32) { let _: std::string::String = <causet::node::record::Recorder>::lane_name(a0, a1); } }
pin! { fn f(a0: &causet::node::record::Recorder, a1: causet::node::SpanToken) { let _: u64 = <causet::node::record::Recorder>::span_id(a0, a1); } }
pin! { fn f(a0: &causet::node::record::Recorder, a1: &str, a2: impl std::ops::Fn(&causet_checkers::history::Value) -> std::string::String, a3: &mut causet::store::StoreBuilder) { <causet::node::record::Recorder>::export(a0, a1, a2, a3); } }
use causet::node::record::Recording as _;
pin! { fn f(x: &causet::node::record::Recording) { if let causet::node::record::Recording::History { } = x { } } }
pin! { fn f(x: &causet::node::record::Recording) { if let causet::node::record::Recording::Full { } = x { } } }
pin! { fn f(x: &causet::node::record::Recording) { match x { causet::node::record::Recording::History { .. } | causet::node::record::Recording::Full { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized>() {} has::<causet::node::record::Recording>(); } }
use causet::node::record::SpanRole as _;
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Internal { } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Server { } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Client { } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Consumer { } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { match x { causet::node::record::SpanRole::Internal { .. } | causet::node::record::SpanRole::Server { .. } | causet::node::record::SpanRole::Client { .. } | causet::node::record::SpanRole::Consumer { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::SpanRole>(); } }
use causet::node::record::SpanRow as _;
pin! { fn f(x: &causet::node::record::SpanRow) { if let causet::node::record::SpanRow { trace: a0, id: a1, parent: a2, state: a3, name: a4, kind: a5, lane: a6, start: a7, end: a8, link: a9, server: a10, operation: a11, .. } = x { let _: &(u128) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::sync::Arc<str>) = a3; let _: &(std::borrow::Cow<'static, str>) = a4; let _: &(causet::node::record::SpanRole) = a5; let _: &(u32) = a6; let _: &(i64) = a7; let _: &(i64) = a8; let _: &(std::option::Option<causet::trace_context::TraceParent>) = a9; let _: &(std::option::Option<causet::node::NodeId>) = a10; let _: &(std::option::Option<std::boxed::Box<(causet::node::ClientOperation, std::string::String, causet::node::Response)>>) = a11; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::SpanRow>(); } }
use causet::node::record::TrueCauses as _;
pin! { fn f(x: &causet::node::record::TrueCauses) { if let causet::node::record::TrueCauses { bug_steps: a0, breaches: a1, effects: a2, .. } = x { let _: &(std::vec::Vec<causet::node::record::RecordedId>) = a0; let _: &(std::vec::Vec<(causet::node::record::RecordedId, &'static str)>) = a1; let _: &(std::vec::Vec<causet::node::record::FaultEffect>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::node::record::TrueCauses>(); } }
use causet::node::record::note_text as _;
pin! { fn f(a0: causet::node::Cluster, a1: &causet::node::Note) -> std::string::String { causet::node::record::note_text(a0, a1) } }
use causet::outcome as _;
use causet::outcome::Analysis as _;
pin! { fn f(x: &causet::outcome::Analysis) { if let causet::outcome::Analysis { summary: a0, findings: a1, root_causes: a2, compared: a3, steady: a4, changes: a5, tables: a6, trace: a7, } = x { let _: &(std::option::Option<causet::outcome::Summary>) = a0; let _: &(std::vec::Vec<causet::outcome::Finding>) = a1; let _: &(std::vec::Vec<causet::outcome::RootCause>) = a2; let _: &(std::option::Option<causet::outcome::Comparison>) = a3; let _: &(bool) = a4; let _: &(std::option::Option<causet::outcome::Changes>) = a5; let _: &(std::option::Option<causet::outcome::Tables>) = a6; let _: &(std::option::Option<causet::outcome::Waterfall>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Analysis>(); } }
pin! { fn f(a0: &causet::outcome::Analysis) { let _: u64 = <causet::outcome::Analysis>::spans(a0); } }
use causet::outcome::Answer as _;
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Holds { } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Empty { } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Unknown { } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Violated { } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Error { } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { match x { causet::outcome::Answer::Holds { .. } | causet::outcome::Answer::Empty { .. } | causet::outcome::Answer::Unknown { .. } | causet::outcome::Answer::Violated { .. } | causet::outcome::Answer::Error { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Answer>(); } }
pin! { fn f() { let _ = &<causet::outcome::Answer>::ALL; } }
pin! { fn f(a0: causet::outcome::Answer) { let _: &'static str = <causet::outcome::Answer>::id(a0); } }
use causet::outcome::Aspect as _;
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Calls { } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Errors { } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Latency { } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { match x { causet::outcome::Aspect::Calls { .. } | causet::outcome::Aspect::Errors { .. } | causet::outcome::Aspect::Latency { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Aspect>(); } }
use causet::outcome::Because as _;
use causet::outcome::Bottleneck as _;
pin! { fn f(x: &causet::outcome::Bottleneck) { if let causet::outcome::Bottleneck { service: a0, operation: a1, critical_ns: a2, share: a3, slack_ns: a4, twice_as_fast: a5, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(f64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<causet::outcome::Speedup>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Bottleneck>(); } }
use causet::outcome::CallChange as _;
pin! { fn f(x: &causet::outcome::CallChange) { if let causet::outcome::CallChange { caller: a0, service: a1, operation: a2, kind: a3, severity: a4, changed: a5, calls_ratio: a6, weight: a7, effect: a8, p_value: a9, base: a10, head: a11, example: a12, } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(causet::outcome::ChangeKind) = a3; let _: &(std::option::Option<causet::outcome::Severity>) = a4; let _: &(std::vec::Vec<causet::outcome::Aspect>) = a5; let _: &(f64) = a6; let _: &(f64) = a7; let _: &(f64) = a8; let _: &(f64) = a9; let _: &(std::option::Option<causet::outcome::CallStats>) = a10; let _: &(std::option::Option<causet::outcome::CallStats>) = a11; let _: &(causet::outcome::SpanRef) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::CallChange>(); } }
use causet::outcome::CallStats as _;
pin! { fn f(x: &causet::outcome::CallStats) { if let causet::outcome::CallStats { calls: a0, traces: a1, errors: a2, p50_ns: a3, p95_ns: a4, p99_ns: a5, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::CallStats>(); } }
pin! { fn f(a0: &causet::outcome::CallStats) { let _: f64 = <causet::outcome::CallStats>::error_rate(a0); } }
use causet::outcome::CausalSummary as _;
pin! { fn f(x: &causet::outcome::CausalSummary) { if let causet::outcome::CausalSummary { events: a0, certain_edges: a1, assumed_edges: a2, depth: a3, problems: a4, exact: a5, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::vec::Vec<causet::outcome::ProblemCount>) = a4; let _: &(std::option::Option<causet::outcome::ExactSummary>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::CausalSummary>(); } }
use causet::outcome::Certainty as _;
pin! { fn f(x: &causet::outcome::Certainty) { if let causet::outcome::Certainty::Observed { } = x { } } }
pin! { fn f(x: &causet::outcome::Certainty) { if let causet::outcome::Certainty::Possible { } = x { } } }
pin! { fn f(x: &causet::outcome::Certainty) { if let causet::outcome::Certainty::Predicted { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Certainty>(); } }
pin! { fn f() { let _ = &<causet::outcome::Certainty>::ALL; } }
pin! { fn f(a0: causet::outcome::Certainty) { let _: &'static str = <causet::outcome::Certainty>::id(a0); } }
use causet::outcome::ChangeKind as _;
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::Both { } = x { } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::New { } = x { } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::Vanished { } = x { } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { match x { causet::outcome::ChangeKind::Both { .. } | causet::outcome::ChangeKind::New { .. } | causet::outcome::ChangeKind::Vanished { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ChangeKind>(); } }
use causet::outcome::Changes as _;
pin! { fn f(x: &causet::outcome::Changes) { if let causet::outcome::Changes { base: a0, head: a1, significant: a2, calls: a3, distinctions: a4, timeline: a5, } = x { let _: &(causet::outcome::TimeWindow) = a0; let _: &(causet::outcome::TimeWindow) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<causet::outcome::CallChange>) = a3; let _: &(std::vec::Vec<causet::outcome::Distinction>) = a4; let _: &(std::option::Option<causet::outcome::Timeline>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Changes>(); } }
use causet::outcome::CheckResult as _;
pin! { fn f(x: &causet::outcome::CheckResult) { if let causet::outcome::CheckResult { check: a0, input: a1, known_as: a2, property: a3, model: a4, answer: a5, counts: a6, operations: a7, pending: a8, partitions: a9, undecided: a10, undecided_counts: a11, undecided_keys: a12, elapsed_ms: a13, fingerprint: a14, cause: a15, counterexamples: a16, measures: a17, levels: a18, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::string::String) = a4; let _: &(causet::outcome::Answer) = a5; let _: &(bool) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(bool) = a11; let _: &(std::vec::Vec<causet::outcome::OperationValue>) = a12; let _: &(f64) = a13; let _: &(std::string::String) = a14; let _: &(std::option::Option<causet::outcome::Unknown>) = a15; let _: &(std::vec::Vec<causet::outcome::Violation>) = a16; let _: &(std::vec::Vec<causet::outcome::Measured>) = a17; let _: &(std::vec::Vec<causet::outcome::LevelAnswer>) = a18; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::CheckResult>(); } }
pin! { fn f(a0: &causet::outcome::CheckResult) { <causet::outcome::CheckResult>::fingerprints(a0); } }
pin! { fn f(a0: &causet_checkers::history::History, a1: &causet_checkers::verdict::Verdict, a2: &causet::outcome::Circumstances<'_>) -> causet::outcome::CheckResult { <causet::outcome::CheckResult>::new(a0, a1, a2) } }
pin! { fn f(a0: &causet_checkers::history::History, a1: causet::outcome::Answer, a2: std::option::Option<causet::outcome::Unknown>, a3: &causet::outcome::Circumstances<'_>) -> causet::outcome::CheckResult { <causet::outcome::CheckResult>::unchecked(a0, a1, a2, a3) } }
use causet::outcome::Circumstances as _;
pin! { fn f<'a>(x: &causet::outcome::Circumstances<'a>) { if let causet::outcome::Circumstances { check: a0, input: a1, known_as: a2, property: a3, model: a4, options: a5, partitions: a6, undecided: a7, elapsed_ms: a8, } = x { let _: &(&'a str) = a0; let _: &(&'a str) = a1; let _: &(&'a str) = a2; let _: &(&'a str) = a3; let _: &(&'a str) = a4; let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a5; let _: &(u64) = a6; let _: &(&'a [causet_checkers::history::Value]) = a7; let _: &(f64) = a8; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Circumstances<'a>>(); } }
use causet::outcome::Comparison as _;
pin! { fn f(x: &causet::outcome::Comparison) { if let causet::outcome::Comparison { reference: a0, suspect: a1, searched: a2, new: a3, } = x { let _: &(causet::outcome::TimeWindow) = a0; let _: &(causet::outcome::TimeWindow) = a1; let _: &(bool) = a2; let _: &(f64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Comparison>(); } }
use causet::outcome::Conclusion as _;
pin! { fn f(x: &causet::outcome::Conclusion) { if let causet::outcome::Conclusion { anomaly: a0, text: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Conclusion>(); } }
use causet::outcome::Concurrent as _;
pin! { fn f(x: &causet::outcome::Concurrent) { if let causet::outcome::Concurrent { with: a0, exact: a1, concurrent: a2, unknown: a3, all_concurrent: a4, all_unknown: a5, before: a6, after: a7, overlapping: a8, } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(bool) = a1; let _: &(std::vec::Vec<causet::outcome::SpanEvent>) = a2; let _: &(std::vec::Vec<causet::outcome::SpanEvent>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Concurrent>(); } }
use causet::outcome::Confidence as _;
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::Low { } = x { } } }
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::Medium { } = x { } } }
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::High { } = x { } } }
pin! { fn f(x: &causet::outcome::Confidence) { match x { causet::outcome::Confidence::Low { .. } | causet::outcome::Confidence::Medium { .. } | causet::outcome::Confidence::High { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Confidence>(); } }
pin! { fn f() { let _ = &<causet::outcome::Confidence>::ALL; } }
pin! { fn f(a0: causet::outcome::Confidence) { let _: &'static str = <causet::outcome::Confidence>::id(a0); } }
use causet::outcome::Counterexample as _;
use causet::outcome::Dependency as _;
pin! { fn f(x: &causet::outcome::Dependency) { if let causet::outcome::Dependency { caller: a0, callee: a1, calls: a2, errors: a3, p50_ns: a4, p99_ns: a5, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Dependency>(); } }
use causet::outcome::Difference as _;
pin! { fn f<'a>(x: &causet::outcome::Difference<'a>) { if let causet::outcome::Difference { new: a0, gone: a1, changed: a2, } = x { let _: &(std::vec::Vec<&'a causet::outcome::Issue>) = a0; let _: &(std::vec::Vec<&'a causet::outcome::Issue>) = a1; let _: &(std::vec::Vec<(&'a causet::outcome::Issue, &'a causet::outcome::Issue)>) = a2; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Difference<'a>>(); } }
pin! { fn f<'a>(a0: &'a [causet::outcome::Issue], a1: &'a [causet::outcome::Issue]) -> causet::outcome::Difference<'a> { <causet::outcome::Difference<'a>>::between(a0, a1) } }
pin! { fn f<'a>(a0: &causet::outcome::Difference<'a>) { <causet::outcome::Difference<'a>>::worse(a0); } }
use causet::outcome::DiskChange as _;
pin! { fn f(x: &causet::outcome::DiskChange) { if let causet::outcome::DiskChange { fault: a0, node: a1, at_ns: a2, file: a3, description: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(std::string::String) = a3; let _: &(std::string::String) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::DiskChange>(); } }
use causet::outcome::Distinction as _;
pin! { fn f(x: &causet::outcome::Distinction) { if let causet::outcome::Distinction { group: a0, service: a1, attribute: a2, value: a3, with: a4, of: a5, others_with: a6, others: a7, } = x { let _: &(causet::outcome::TraceGroup) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Distinction>(); } }
use causet::outcome::EMPTY_FOLDER as _;
pin! { fn f() { let _ = &causet::outcome::EMPTY_FOLDER; } }
use causet::outcome::EMPTY_RUN as _;
pin! { fn f() { let _ = &causet::outcome::EMPTY_RUN; } }
use causet::outcome::ErrorCount as _;
pin! { fn f(x: &causet::outcome::ErrorCount) { if let causet::outcome::ErrorCount { outcome: a0, example: a1, count: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ErrorCount>(); } }
use causet::outcome::Evidence as _;
pin! { fn f(x: &causet::outcome::Evidence) { if let causet::outcome::Evidence { name: a0, value: a1, baseline: a2, unit: a3, } = x { let _: &(std::string::String) = a0; let _: &(f64) = a1; let _: &(std::option::Option<f64>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Evidence>(); } }
use causet::outcome::Evidenced as _;
pin! { fn f(x: &causet::outcome::Evidenced) { if let causet::outcome::Evidenced { earlier: a0, later: a1, certain: a2, path: a3, } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(causet::outcome::SpanEvent) = a1; let _: &(bool) = a2; let _: &(std::vec::Vec<causet::outcome::Step>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Evidenced>(); } }
use causet::outcome::ExactSummary as _;
pin! { fn f(x: &causet::outcome::ExactSummary) { if let causet::outcome::ExactSummary { nodes: a0, incarnations: a1, program_edges: a2, message_edges: a3, local_edges: a4, recovery_edges: a5, unknown_pairs: a6, pairs: a7, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExactSummary>(); } }
use causet::outcome::ExcerptEvent as _;
pin! { fn f(x: &causet::outcome::ExcerptEvent) { if let causet::outcome::ExcerptEvent { node: a0, time_ns: a1, label: a2, span_id: a3, trace_id: a4, seq: a5, .. } = x { let _: &(u32) = a0; let _: &(i64) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<u64>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExcerptEvent>(); } }
use causet::outcome::ExcerptMessage as _;
pin! { fn f(x: &causet::outcome::ExcerptMessage) { if let causet::outcome::ExcerptMessage { from: a0, to: a1, to_node: a2, label: a3, .. } = x { let _: &(u32) = a0; let _: &(std::option::Option<u32>) = a1; let _: &(u32) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExcerptMessage>(); } }
use causet::outcome::ExcerptNode as _;
pin! { fn f(x: &causet::outcome::ExcerptNode) { if let causet::outcome::ExcerptNode { name: a0, is_client: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExcerptNode>(); } }
use causet::outcome::Excuse as _;
pin! { fn f(x: &causet::outcome::Excuse) { if let causet::outcome::Excuse { key: a0, kind: a1, reason: a2, } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::ExcuseKind) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Excuse>(); } }
use causet::outcome::ExcuseKind as _;
pin! { fn f(x: &causet::outcome::ExcuseKind) { if let causet::outcome::ExcuseKind::Suppressed { } = x { } } }
pin! { fn f(x: &causet::outcome::ExcuseKind) { if let causet::outcome::ExcuseKind::Baseline { } = x { } } }
pin! { fn f(x: &causet::outcome::ExcuseKind) { match x { causet::outcome::ExcuseKind::Suppressed { .. } | causet::outcome::ExcuseKind::Baseline { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExcuseKind>(); } }
pin! { fn f() { let _ = &<causet::outcome::ExcuseKind>::ALL; } }
pin! { fn f(a0: causet::outcome::ExcuseKind) { let _: &'static str = <causet::outcome::ExcuseKind>::id(a0); } }
use causet::outcome::Exemplar as _;
use causet::outcome::ExhaustiveRun as _;
pin! { fn f(x: &causet::outcome::ExhaustiveRun) { if let causet::outcome::ExhaustiveRun { system: a0, mutant: a1, servers: a2, clients: a3, operations: a4, steps: a5, complete: a6, runs: a7, states: a8, found: a9, files: a10, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(bool) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(std::option::Option<causet::outcome::ScriptRun>) = a9; let _: &(std::vec::Vec<std::string::String>) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ExhaustiveRun>(); } }
use causet::outcome::Exhibits as _;
pin! { fn f(x: &causet::outcome::Exhibits) { if let causet::outcome::Exhibits { histories: a0, traces: a1, stores: a2, resources: a3, } = x { let _: &(std::vec::Vec<causet::outcome::ShownHistory>) = a0; let _: &(std::vec::Vec<causet::outcome::ShownTrace>) = a1; let _: &(std::collections::BTreeSet<(std::option::Option<u128>, usize)>) = a2; let _: &(std::vec::Vec<causet::outcome::Pairs>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::Exhibits>(); } }
use causet::outcome::Expectation as _;
pin! { fn f(x: &causet::outcome::Expectation) { if let causet::outcome::Expectation { name: a0, expression: a1, line: a2, answer: a3, detail: a4, exemplars: a5, fingerprint: a6, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(causet::outcome::Answer) = a3; let _: &(std::string::String) = a4; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a5; let _: &(std::string::String) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Expectation>(); } }
use causet::outcome::Extent as _;
pin! { fn f(x: &causet::outcome::Extent) { if let causet::outcome::Extent { traces: a0, spans: a1, } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Extent>(); } }
use causet::outcome::Fault as _;
use causet::outcome::FaultCoverage as _;
pin! { fn f(x: &causet::outcome::FaultCoverage) { if let causet::outcome::FaultCoverage { kind: a0, ok: a1, effects: a2, failover_ns: a3, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::option::Option<u64>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FaultCoverage>(); } }
use causet::outcome::FaultDuring as _;
pin! { fn f(x: &causet::outcome::FaultDuring) { if let causet::outcome::FaultDuring { window: a0, began_after: a1, ended_after: a2, } = x { let _: &(causet::outcome::FaultWindow) = a0; let _: &(std::option::Option<i64>) = a1; let _: &(std::option::Option<i64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FaultDuring>(); } }
use causet::outcome::FaultSummary as _;
pin! { fn f(x: &causet::outcome::FaultSummary) { if let causet::outcome::FaultSummary { kind: a0, windows: a1, activations: a2, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FaultSummary>(); } }
use causet::outcome::FaultWindow as _;
pin! { fn f(x: &causet::outcome::FaultWindow) { if let causet::outcome::FaultWindow { kind: a0, nodes: a1, start_ns: a2, end_ns: a3, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(i64) = a2; let _: &(std::option::Option<i64>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FaultWindow>(); } }
use causet::outcome::FilterFlag as _;
pin! { fn f(x: &causet::outcome::FilterFlag) { if let causet::outcome::FilterFlag { flag: a0, value: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FilterFlag>(); } }
use causet::outcome::Filtered as _;
pin! { fn f(x: &causet::outcome::Filtered) { if let causet::outcome::Filtered { asked: a0, read: a1, matching: a2, context_spans: a3, reference: a4, findings: a5, rows: a6, } = x { let _: &(std::vec::Vec<causet::outcome::FilterFlag>) = a0; let _: &(causet::outcome::Extent) = a1; let _: &(causet::outcome::Extent) = a2; let _: &(u64) = a3; let _: &(causet::outcome::Extent) = a4; let _: &(u64) = a5; let _: &(std::collections::BTreeMap<std::string::String, u64>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Filtered>(); } }
use causet::outcome::Finding as _;
pin! { fn f(x: &causet::outcome::Finding) { if let causet::outcome::Finding { rule: a0, severity: a1, title: a2, span: a3, count: a4, since_ns: a5, cause: a6, exemplars: a7, evidence: a8, fingerprint: a9, } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Severity) = a1; let _: &(std::string::String) = a2; let _: &(causet::outcome::SpanRef) = a3; let _: &(u64) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<causet::outcome::SpanRef>) = a6; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a7; let _: &(std::vec::Vec<causet::outcome::Evidence>) = a8; let _: &(std::string::String) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Finding>(); } }
use causet::outcome::FullReport as _;
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, unread_fields: a3, races: a4, race_coverage: a5, pairs: a6, pair_coverage: a7, test_changes: a8, by: a9, measures: a10, rows: a11, traces: a12, selection_values: a13, repairs: a14, span_events: a15, span_nodes: a16, span_attributes: a17, why: a18, why_invariants: a19, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<causet::outcome::UnreadField>) = a3; let _: &(std::option::Option<std::vec::Vec<causet::outcome::Race>>) = a4; let _: &(std::option::Option<causet::outcome::RaceCoverage>) = a5; let _: &(std::option::Option<std::vec::Vec<causet::outcome::ProvokedPair>>) = a6; let _: &(std::option::Option<causet::outcome::PairCoverage>) = a7; let _: &(std::option::Option<std::vec::Vec<causet::outcome::TestChange>>) = a8; let _: &(std::vec::Vec<std::string::String>) = a9; let _: &(std::vec::Vec<std::string::String>) = a10; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a11; let _: &(std::option::Option<std::vec::Vec<causet::outcome::MatchingTrace>>) = a12; let _: &(std::option::Option<std::vec::Vec<causet::outcome::SelectionValue>>) = a13; let _: &(std::vec::Vec<causet::outcome::Repair>) = a14; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a15; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a16; let _: &(std::collections::BTreeMap<std::string::String, std::collections::BTreeMap<std::string::String, std::string::String>>) = a17; let _: &(std::vec::Vec<causet::outcome::Why>) = a18; let _: &(std::vec::Vec<causet::outcome::Why>) = a19; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::convert::From<causet::outcome::Report> + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Deref + std::ops::DerefMut + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::FullReport>(); } }
pin! { fn f(a0: &mut causet::outcome::FullReport, a1: causet::outcome::FullReport) { <causet::outcome::FullReport>::merge(a0, a1); } }
use causet::outcome::Gap as _;
pin! { fn f(x: &causet::outcome::Gap) { if let causet::outcome::Gap { answer: a0, place: a1, message: a2, } = x { let _: &(causet::outcome::Answer) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Gap>(); } }
use causet::outcome::Gate as _;
pin! { fn f(x: &causet::outcome::Gate) { if let causet::outcome::Gate { config: a0, expectations: a1, gaps: a2, excuses: a3, warnings: a4, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<causet::outcome::Expectation>) = a1; let _: &(std::vec::Vec<causet::outcome::Gap>) = a2; let _: &(std::vec::Vec<causet::outcome::Excuse>) = a3; let _: &(std::vec::Vec<causet::outcome::Warning>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Gate>(); } }
pin! { fn f(a0: &causet::outcome::Gate, a1: &str) { let _: std::option::Option<&causet::outcome::Excuse> = <causet::outcome::Gate>::excuse(a0, a1); } }
pin! { fn f(a0: &mut causet::outcome::Gate, a1: causet::outcome::Excuse) { <causet::outcome::Gate>::accept(a0, a1); } }
use causet::outcome::HandlerStep as _;
pin! { fn f(x: &causet::outcome::HandlerStep) { if let causet::outcome::HandlerStep { node: a0, handler: a1, text: a2, time_ns: a3, span_id: a4, trace_id: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::string::String) = a2; let _: &(i64) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::HandlerStep>(); } }
use causet::outcome::Ignored as _;
use causet::outcome::Impact as _;
pin! { fn f(x: &causet::outcome::Impact) { if let causet::outcome::Impact { service: a0, operation: a1, failed: a2, traces: a3, explained: a4, share: a5, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(bool) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(f64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Impact>(); } }
use causet::outcome::Input as _;
use causet::outcome::InputAccount as _;
pin! { fn f(x: &causet::outcome::InputAccount) { if let causet::outcome::InputAccount { path: a0, state: a1, ignored_by: a2, format: a3, bytes: a4, spans: a5, operations: a6, skipped: a7, ignored: a8, } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::InputState) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::string::String) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(causet::formats::Skipped) = a7; let _: &(causet::formats::Ignored) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::InputAccount>(); } }
pin! { fn f(a0: std::string::String, a1: &str) -> causet::outcome::InputAccount { <causet::outcome::InputAccount>::ignored(a0, a1) } }
pin! { fn f(a0: &causet::outcome::InputAccount) { let _: std::option::Option<std::string::String> = <causet::outcome::InputAccount>::lost(a0); } }
pin! { fn f(a0: &causet::outcome::InputAccount) { let _: bool = <causet::outcome::InputAccount>::is_barren(a0); } }
use causet::outcome::InputError as _;
pin! { fn f(x: &causet::outcome::InputError) { if let causet::outcome::InputError { path: a0, position: a1, message: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::InputError>(); } }
use causet::outcome::InputState as _;
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Read { } = x { } } }
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Ignored { } = x { } } }
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Unreadable { } = x { } } }
pin! { fn f(x: &causet::outcome::InputState) { match x { causet::outcome::InputState::Read { .. } | causet::outcome::InputState::Ignored { .. } | causet::outcome::InputState::Unreadable { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::InputState>(); } }
use causet::outcome::Interval as _;
pin! { fn f(x: &causet::outcome::Interval) { if let causet::outcome::Interval { traces: a0, failed: a1, p50_ns: a2, p95_ns: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::option::Option<u64>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Interval>(); } }
use causet::outcome::Issue as _;
pin! { fn f(x: &causet::outcome::Issue) { if let causet::outcome::Issue { kind: a0, rule: a1, check: a2, place: a3, severity: a4, fingerprint: a5, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::option::Option<causet::outcome::Severity>) = a4; let _: &(std::string::String) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Issue>(); } }
pin! { fn f(a0: &causet::outcome::Issue) { let _: std::string::String = <causet::outcome::Issue>::show(a0); } }
use causet::outcome::LabReport as _;
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Simulation { 0: a0, } = x { let _: &(causet::outcome::Simulation) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Search { 0: a0, } = x { let _: &(causet::outcome::SeedSearch) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Mutants { 0: a0, } = x { let _: &(std::vec::Vec<causet::outcome::MutantRow>) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Script { 0: a0, } = x { let _: &(causet::outcome::ScriptRun) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Exhaustive { 0: a0, } = x { let _: &(causet::outcome::ExhaustiveRun) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Sweep { 0: a0, } = x { let _: &(causet::outcome::Sweep) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { match x { causet::outcome::LabReport::Simulation { .. } | causet::outcome::LabReport::Search { .. } | causet::outcome::LabReport::Mutants { .. } | causet::outcome::LabReport::Script { .. } | causet::outcome::LabReport::Exhaustive { .. } | causet::outcome::LabReport::Sweep { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::LabReport>(); } }
use causet::outcome::LevelAnswer as _;
pin! { fn f(x: &causet::outcome::LevelAnswer) { if let causet::outcome::LevelAnswer { level: a0, answer: a1, is_limit: a2, weaker: a3, measures: a4, } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Answer) = a1; let _: &(bool) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::vec::Vec<causet::outcome::Measured>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::LevelAnswer>(); } }
use causet::outcome::LinkDirection as _;
pin! { fn f(x: &causet::outcome::LinkDirection) { if let causet::outcome::LinkDirection::To { } = x { } } }
pin! { fn f(x: &causet::outcome::LinkDirection) { if let causet::outcome::LinkDirection::From { } = x { } } }
pin! { fn f(x: &causet::outcome::LinkDirection) { match x { causet::outcome::LinkDirection::To { .. } | causet::outcome::LinkDirection::From { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::LinkDirection>(); } }
use causet::outcome::LiveRun as _;
pin! { fn f(x: &causet::outcome::LiveRun) { if let causet::outcome::LiveRun { system: a0, workload: a1, nodes: a2, clients: a3, seed: a4, elapsed_ns: a5, ok: a6, failed: a7, unknown: a8, p50_ns: a9, p99_ns: a10, errors: a11, faults: a12, files: a13, coverage: a14, violated_level: a15, messages: a16, stable_latencies: a17, intervals: a18, shrunk: a19, roles: a20, disk_changes: a21, around_violation: a22, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(std::option::Option<u64>) = a9; let _: &(std::option::Option<u64>) = a10; let _: &(std::vec::Vec<causet::outcome::ErrorCount>) = a11; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a12; let _: &(std::vec::Vec<std::string::String>) = a13; let _: &(causet::outcome::RunCoverage) = a14; let _: &(std::option::Option<std::string::String>) = a15; let _: &(std::option::Option<causet::outcome::MessageCounts>) = a16; let _: &(std::option::Option<causet::outcome::StableLatencies>) = a17; let _: &(std::vec::Vec<causet::outcome::RunInterval>) = a18; let _: &(std::option::Option<causet::outcome::ShrunkRun>) = a19; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<std::string::String>>) = a20; let _: &(std::vec::Vec<causet::outcome::DiskChange>) = a21; let _: &(std::option::Option<causet::outcome::ViolationPeriod>) = a22; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::LiveRun>(); } }
use causet::outcome::LogLine as _;
pin! { fn f(x: &causet::outcome::LogLine) { if let causet::outcome::LogLine { node: a0, at_ns: a1, text: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::LogLine>(); } }
use causet::outcome::MatchingTrace as _;
pin! { fn f(x: &causet::outcome::MatchingTrace) { if let causet::outcome::MatchingTrace { trace_id: a0, service: a1, operation: a2, title: a3, start_ns: a4, duration_ns: a5, spans: a6, errors: a7, matches: a8, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::MatchingTrace>(); } }
use causet::outcome::Measured as _;
pin! { fn f(x: &causet::outcome::Measured) { if let causet::outcome::Measured { name: a0, value: a1, unit: a2, } = x { let _: &(std::string::String) = a0; let _: &(i64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Measured>(); } }
use causet::outcome::Mechanism as _;
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::UnconfirmedRead { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::UncommittedRead { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::EarlyAck { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::AppliedTwice { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::LostInRestart { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::LostInHandover { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::BrokenTransaction { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::WrongLocalState { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::Unknown { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::LostUpdate { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::NeverDelivered { } = x { } } }
pin! { fn f(x: &causet::outcome::Mechanism) { if let causet::outcome::Mechanism::Uncoordinated { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Mechanism>(); } }
pin! { fn f() { let _ = &<causet::outcome::Mechanism>::ALL; } }
pin! { fn f(a0: causet::outcome::Mechanism) { let _: &'static str = <causet::outcome::Mechanism>::id(a0); } }
use causet::outcome::MessageCounts as _;
pin! { fn f(x: &causet::outcome::MessageCounts) { if let causet::outcome::MessageCounts { clients: a0, servers: a1, servers_per_operation: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::option::Option<f64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::MessageCounts>(); } }
use causet::outcome::MissingFact as _;
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Commit { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::RowCount { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Row { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Key { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Reply { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Clocks { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Order { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Use { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Tenant { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Identity { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Spans { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Snapshot { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Statement { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Server { } = x { } } }
pin! { fn f(x: &causet::outcome::MissingFact) { if let causet::outcome::MissingFact::Harm { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::MissingFact>(); } }
pin! { fn f() { let _ = &<causet::outcome::MissingFact>::ALL; } }
pin! { fn f(a0: causet::outcome::MissingFact) { let _: &'static str = <causet::outcome::MissingFact>::id(a0); } }
use causet::outcome::Misstep as _;
pin! { fn f(x: &causet::outcome::Misstep) { if let causet::outcome::Misstep { invariant: a0, step: a1, against: a2, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(causet::outcome::HandlerStep) = a1; let _: &(std::option::Option<causet::outcome::HandlerStep>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Misstep>(); } }
use causet::outcome::MutantRow as _;
pin! { fn f(x: &causet::outcome::MutantRow) { if let causet::outcome::MutantRow { system: a0, mutant: a1, witness: a2, found: a3, history: a4, invariant: a5, liveness: a6, seeds: a7, events: a8, cpu_ms: a9, detail: a10, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<bool>) = a2; let _: &(bool) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(f64) = a9; let _: &(std::string::String) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::MutantRow>(); } }
use causet::outcome::Operation as _;
use causet::outcome::OperationStats as _;
pin! { fn f(x: &causet::outcome::OperationStats) { if let causet::outcome::OperationStats { service: a0, operation: a1, count: a2, rate: a3, errors: a4, p50_ns: a5, p90_ns: a6, p99_ns: a7, max_ns: a8, self_total_ns: a9, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(std::option::Option<f64>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::OperationStats>(); } }
use causet::outcome::OperationStatus as _;
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Ok { } = x { } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Info { } = x { } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Fail { } = x { } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { match x { causet::outcome::OperationStatus::Ok { .. } | causet::outcome::OperationStatus::Info { .. } | causet::outcome::OperationStatus::Fail { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::OperationStatus>(); } }
use causet::outcome::OperationValue as _;
pin! { fn f(x: &causet::outcome::OperationValue) { if let causet::outcome::OperationValue { 0: a0, } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::convert::From<causet_checkers::history::Value> + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Deref + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::OperationValue>(); } }
use causet::outcome::Order as _;
pin! { fn f(x: &causet::outcome::Order) { if let causet::outcome::Order::Pair { 0: a0, } = x { let _: &(causet::outcome::Pair) = a0; } } }
pin! { fn f(x: &causet::outcome::Order) { if let causet::outcome::Order::Concurrent { 0: a0, } = x { let _: &(causet::outcome::Concurrent) = a0; } } }
pin! { fn f(x: &causet::outcome::Order) { match x { causet::outcome::Order::Pair { .. } | causet::outcome::Order::Concurrent { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Order>(); } }
use causet::outcome::Pair as _;
pin! { fn f(x: &causet::outcome::Pair) { if let causet::outcome::Pair { from: a0, to: a1, relation: a2, certain: a3, exact: a4, facts: a5, } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(causet::outcome::SpanEvent) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<bool>) = a3; let _: &(bool) = a4; let _: &(std::vec::Vec<causet::outcome::Evidenced>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Pair>(); } }
use causet::outcome::PairCoverage as _;
pin! { fn f(x: &causet::outcome::PairCoverage) { if let causet::outcome::PairCoverage { recorded_requests: a0, writing_requests: a1, replayed_requests: a2, restores: a3, search_ms: a4, requests_ms: a5, restores_ms: a6, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(f64) = a4; let _: &(f64) = a5; let _: &(f64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::PairCoverage>(); } }
use causet::outcome::PairOutcome as _;
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::WrongData { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::Error { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::Serializable { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::Unstable { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::NotRepeatable { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::NotOverlapping { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::NotTried { } = x { } } }
pin! { fn f(x: &causet::outcome::PairOutcome) { if let causet::outcome::PairOutcome::WrongResponse { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::PairOutcome>(); } }
pin! { fn f() { let _ = &<causet::outcome::PairOutcome>::ALL; } }
pin! { fn f(a0: causet::outcome::PairOutcome) { let _: &'static str = <causet::outcome::PairOutcome>::id(a0); } }
use causet::outcome::Pairs as _;
use causet::outcome::PathStep as _;
pin! { fn f(x: &causet::outcome::PathStep) { if let causet::outcome::PathStep { span: a0, self_ns: a1, share: a2, } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(u64) = a1; let _: &(f64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::PathStep>(); } }
use causet::outcome::Place as _;
pin! { fn f(x: &causet::outcome::Place) { if let causet::outcome::Place { input: a0, position: a1, } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Position) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Place>(); } }
pin! { fn f(a0: &causet::outcome::Place) { let _: u64 = <causet::outcome::Place>::line(a0); } }
use causet::outcome::Position as _;
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Line { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Byte { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Row { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::Position) { match x { causet::outcome::Position::Line { .. } | causet::outcome::Position::Byte { .. } | causet::outcome::Position::Row { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Position>(); } }
use causet::outcome::ProblemCount as _;
pin! { fn f(x: &causet::outcome::ProblemCount) { if let causet::outcome::ProblemCount { id: a0, summary: a1, count: a2, span: a3, detail: a4, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(causet::outcome::SpanRef) = a3; let _: &(std::option::Option<std::string::String>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ProblemCount>(); } }
use causet::outcome::ProvokedLine as _;
pin! { fn f(x: &causet::outcome::ProvokedLine) { if let causet::outcome::ProvokedLine { path: a0, line: a1, action: a2, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ProvokedLine>(); } }
use causet::outcome::ProvokedPair as _;
pin! { fn f(x: &causet::outcome::ProvokedPair) { if let causet::outcome::ProvokedPair { requests: a0, positions: a1, is_twice: a2, outcome: a3, reason: a4, fingerprint: a5, schedules: a6, masks: a7, race: a8, severity: a9, test: a10, other_test: a11, .. } = x { let _: &([std::string::String; 2]) = a0; let _: &([u64; 2]) = a1; let _: &(bool) = a2; let _: &(causet::outcome::PairOutcome) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::string::String) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<std::string::String>) = a7; let _: &(std::option::Option<causet::outcome::ProvokedRace>) = a8; let _: &(std::option::Option<causet::outcome::Severity>) = a9; let _: &(std::option::Option<std::string::String>) = a10; let _: &(std::option::Option<std::string::String>) = a11; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ProvokedPair>(); } }
use causet::outcome::ProvokedRace as _;
pin! { fn f(x: &causet::outcome::ProvokedRace) { if let causet::outcome::ProvokedRace { held: a0, other: a1, writes_before_hold: a2, other_waited: a3, replays: a4, repeated: a5, differences: a6, only_repeats_log: a7, wrong_response: a8, lasting_failure: a9, remedy: a10, bypasses_refusal: a11, lines: a12, .. } = x { let _: &(causet::outcome::ProvokedRequest) = a0; let _: &(causet::outcome::ProvokedRequest) = a1; let _: &(u64) = a2; let _: &(bool) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::vec::Vec<causet::outcome::RowDifference>) = a6; let _: &(bool) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::option::Option<std::string::String>) = a9; let _: &(std::option::Option<std::string::String>) = a10; let _: &(bool) = a11; let _: &(std::vec::Vec<causet::outcome::ProvokedLine>) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ProvokedRace>(); } }
use causet::outcome::ProvokedRequest as _;
pin! { fn f(x: &causet::outcome::ProvokedRequest) { if let causet::outcome::ProvokedRequest { request: a0, position: a1, writes: a2, status: a3, serial_status: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<u16>) = a3; let _: &(std::option::Option<u16>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ProvokedRequest>(); } }
use causet::outcome::QueryRow as _;
pin! { fn f(x: &causet::outcome::QueryRow) { if let causet::outcome::QueryRow { fields: a0, count: a1, errors: a2, p50_ns: a3, p90_ns: a4, p99_ns: a5, .. } = x { let _: &(serde_json::map::Map<std::string::String, serde_json::value::Value>) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::option::Option<u64>) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<u64>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::QueryRow>(); } }
use causet::outcome::Race as _;
pin! { fn f(x: &causet::outcome::Race) { if let causet::outcome::Race { kind: a0, object: a1, columns: a2, certainty: a3, count: a4, routes: a5, wrote_same_values: a6, missing: a7, depends_on_isolation: a8, remedy: a9, fingerprint: a10, example: a11, other_requests: a12, .. } = x { let _: &(causet::outcome::RaceKind) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(causet::outcome::Certainty) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(bool) = a6; let _: &(std::vec::Vec<causet::outcome::MissingFact>) = a7; let _: &(bool) = a8; let _: &(std::string::String) = a9; let _: &(std::string::String) = a10; let _: &(causet::outcome::RaceExample) = a11; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Race>(); } }
use causet::outcome::RaceCoverage as _;
pin! { fn f(x: &causet::outcome::RaceCoverage) { if let causet::outcome::RaceCoverage { requests: a0, overlapping_requests: a1, statements: a2, shared_objects: a3, writes_without_parameters: a4, scopes_without_parameters: a5, writes_without_keys: a6, writes_without_request: a7, writes_presumed_rolled_back: a8, unparsed_statements: a9, unparsed_writes: a10, unparsed: a11, is_sampled: a12, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(std::vec::Vec<causet::outcome::UnexaminedStatement>) = a11; let _: &(bool) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RaceCoverage>(); } }
use causet::outcome::RaceExample as _;
pin! { fn f(x: &causet::outcome::RaceExample) { if let causet::outcome::RaceExample { requests: a0, because: a1, .. } = x { let _: &(std::vec::Vec<causet::outcome::RaceRequest>) = a0; let _: &(std::vec::Vec<causet::outcome::Reason>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RaceExample>(); } }
use causet::outcome::RaceKind as _;
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::LostUpdate { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::CheckThenUpdate { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::CheckThenInsert { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::WriteSkew { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::StaleCache { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::TwoLockHolders { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::SentBeforeCommit { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::CreatedNotFound { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::AppliedTwice { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::SkippedMessage { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::ReversedMessages { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::ActedTwice { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::StaleRead { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::Deadlock { } = x { } } }
pin! { fn f(x: &causet::outcome::RaceKind) { if let causet::outcome::RaceKind::UniqueViolation { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RaceKind>(); } }
pin! { fn f() { let _ = &<causet::outcome::RaceKind>::ALL; } }
pin! { fn f(a0: causet::outcome::RaceKind) { let _: &'static str = <causet::outcome::RaceKind>::id(a0); } }
use causet::outcome::RaceRequest as _;
pin! { fn f(x: &causet::outcome::RaceRequest) { if let causet::outcome::RaceRequest { span: a0, steps: a1, .. } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(std::vec::Vec<causet::outcome::RaceStep>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RaceRequest>(); } }
use causet::outcome::RaceStep as _;
pin! { fn f(x: &causet::outcome::RaceStep) { if let causet::outcome::RaceStep { verb: a0, statement: a1, values: a2, code: a3, span_id: a4, start_ns: a5, end_ns: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(u64) = a5; let _: &(u64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RaceStep>(); } }
use causet::outcome::Reason as _;
pin! { fn f(x: &causet::outcome::Reason) { if let causet::outcome::Reason { kind: a0, from: a1, to: a2, text: a3, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Reason>(); } }
use causet::outcome::Remark as _;
pin! { fn f(x: &causet::outcome::Remark) { if let causet::outcome::Remark { input: a0, kind: a1, text: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::RemarkKind) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Remark>(); } }
use causet::outcome::RemarkKind as _;
pin! { fn f(x: &causet::outcome::RemarkKind) { if let causet::outcome::RemarkKind::Assumption { } = x { } } }
pin! { fn f(x: &causet::outcome::RemarkKind) { if let causet::outcome::RemarkKind::Warning { } = x { } } }
pin! { fn f(x: &causet::outcome::RemarkKind) { if let causet::outcome::RemarkKind::Note { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RemarkKind>(); } }
use causet::outcome::Repair as _;
pin! { fn f(x: &causet::outcome::Repair) { if let causet::outcome::Repair { id: a0, spans: a1, summary: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Repair>(); } }
use causet::outcome::Report as _;
pin! { fn f(x: &causet::outcome::Report) { if let causet::outcome::Report { command: a0, cause: a1, errors: a2, inputs: a3, results: a4, analysis: a5, fail_on: a6, filtered: a7, diff: a8, order: a9, lab: a10, gate: a11, next: a12, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<causet::outcome::Unknown>) = a1; let _: &(std::vec::Vec<causet::outcome::InputError>) = a2; let _: &(std::vec::Vec<causet::outcome::InputAccount>) = a3; let _: &(std::vec::Vec<causet::outcome::CheckResult>) = a4; let _: &(causet::outcome::Analysis) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; let _: &(std::option::Option<causet::outcome::Filtered>) = a7; let _: &(std::option::Option<causet::outcome::Changes>) = a8; let _: &(std::option::Option<causet::outcome::Order>) = a9; let _: &(std::option::Option<causet::outcome::LabReport>) = a10; let _: &(std::option::Option<causet::outcome::Gate>) = a11; let _: &(std::vec::Vec<std::string::String>) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Report>(); } }
pin! { fn f(a0: &str) -> causet::outcome::Report { <causet::outcome::Report>::new(a0) } }
pin! { fn f(a0: &causet::outcome::Report) { let _: std::option::Option<&causet::outcome::Simulation> = <causet::outcome::Report>::simulation(a0); } }
pin! { fn f(a0: &causet::outcome::Report) { let _: std::option::Option<causet::outcome::Answer> = <causet::outcome::Report>::answer(a0); } }
pin! { fn f(a0: &causet::outcome::Report) { <causet::outcome::Report>::answers(a0); } }
pin! { fn f(a0: &causet::outcome::Report) { <causet::outcome::Report>::judged(a0); } }
pin! { fn f(a0: &causet::outcome::Report, a1: &causet::outcome::CheckResult) { let _: std::option::Option<&causet::outcome::Excuse> = <causet::outcome::Report>::excuse_of(a0, a1); } }
pin! { fn f(a0: &causet::outcome::Report, a1: &str) { let _: std::option::Option<&causet::outcome::Excuse> = <causet::outcome::Report>::excuse(a0, a1); } }
pin! { fn f(a0: &causet::outcome::Report) { let _: std::vec::Vec<causet::outcome::Issue> = <causet::outcome::Report>::issues(a0); } }
pin! { fn f(a0: &mut causet::outcome::Report) { <causet::outcome::Report>::note_losses(a0); } }
pin! { fn f(a0: &mut causet::outcome::Report, a1: causet::outcome::Report) { <causet::outcome::Report>::merge(a0, a1); } }
use causet::outcome::RootCause as _;
pin! { fn f(x: &causet::outcome::RootCause) { if let causet::outcome::RootCause { rank: a0, service: a1, operation: a2, instance: a3, connection: a4, host: a5, score: a6, confidence: a7, fault: a8, reason: a9, onset_ns: a10, impact: a11, waiting: a12, exemplars: a13, evidence: a14, } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(f64) = a6; let _: &(causet::outcome::Confidence) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::string::String) = a9; let _: &(std::option::Option<u64>) = a10; let _: &(std::option::Option<causet::outcome::Impact>) = a11; let _: &(std::vec::Vec<std::string::String>) = a12; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a13; let _: &(std::vec::Vec<causet::outcome::Evidence>) = a14; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RootCause>(); } }
use causet::outcome::RowDifference as _;
pin! { fn f(x: &causet::outcome::RowDifference) { if let causet::outcome::RowDifference { kind: a0, table: a1, column: a2, row: a3, concurrent: a4, serial: a5, was_deleted: a6, .. } = x { let _: &(causet::outcome::RowDifferenceKind) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(bool) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RowDifference>(); } }
use causet::outcome::RowDifferenceKind as _;
pin! { fn f(x: &causet::outcome::RowDifferenceKind) { if let causet::outcome::RowDifferenceKind::Value { } = x { } } }
pin! { fn f(x: &causet::outcome::RowDifferenceKind) { if let causet::outcome::RowDifferenceKind::ExtraRow { } = x { } } }
pin! { fn f(x: &causet::outcome::RowDifferenceKind) { if let causet::outcome::RowDifferenceKind::MissingRow { } = x { } } }
pin! { fn f(x: &causet::outcome::RowDifferenceKind) { if let causet::outcome::RowDifferenceKind::ExtraEffect { } = x { } } }
pin! { fn f(x: &causet::outcome::RowDifferenceKind) { if let causet::outcome::RowDifferenceKind::MissingEffect { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RowDifferenceKind>(); } }
use causet::outcome::RunCoverage as _;
pin! { fn f(x: &causet::outcome::RunCoverage) { if let causet::outcome::RunCoverage { ok: a0, servers: a1, unattributed: a2, overlapping: a3, overlapping_writes: a4, faults: a5, stalled_ns: a6, .. } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<causet::outcome::ServerCoverage>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<causet::outcome::FaultCoverage>) = a5; let _: &(u64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RunCoverage>(); } }
use causet::outcome::RunExcerpt as _;
pin! { fn f(x: &causet::outcome::RunExcerpt) { if let causet::outcome::RunExcerpt { nodes: a0, events: a1, messages: a2, faults: a3, omitted_events: a4, .. } = x { let _: &(std::vec::Vec<causet::outcome::ExcerptNode>) = a0; let _: &(std::vec::Vec<causet::outcome::ExcerptEvent>) = a1; let _: &(std::vec::Vec<causet::outcome::ExcerptMessage>) = a2; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a3; let _: &(u64) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RunExcerpt>(); } }
pin! { fn f() { let _ = &<causet::outcome::RunExcerpt>::MAX_EVENTS; } }
pin! { fn f() { let _ = &<causet::outcome::RunExcerpt>::MAX_FAULTS; } }
use causet::outcome::RunFailure as _;
pin! { fn f(x: &causet::outcome::RunFailure) { if let causet::outcome::RunFailure { by: a0, property: a1, detail: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RunFailure>(); } }
use causet::outcome::RunInterval as _;
pin! { fn f(x: &causet::outcome::RunInterval) { if let causet::outcome::RunInterval { start_ns: a0, end_ns: a1, ok: a2, failed: a3, unknown: a4, p50_ns: a5, max_ns: a6, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<u64>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::RunInterval>(); } }
use causet::outcome::ScheduleSize as _;
pin! { fn f(x: &causet::outcome::ScheduleSize) { if let causet::outcome::ScheduleSize { faults: a0, clients: a1, operations: a2, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ScheduleSize>(); } }
use causet::outcome::ScriptRun as _;
pin! { fn f(x: &causet::outcome::ScriptRun) { if let causet::outcome::ScriptRun { system: a0, mutant: a1, steps: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::vec::Vec<causet::outcome::ScriptStep>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ScriptRun>(); } }
use causet::outcome::ScriptStep as _;
pin! { fn f(x: &causet::outcome::ScriptStep) { if let causet::outcome::ScriptStep { line: a0, events: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ScriptStep>(); } }
use causet::outcome::SeedFailure as _;
pin! { fn f(x: &causet::outcome::SeedFailure) { if let causet::outcome::SeedFailure { seed: a0, wrong: a1, } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<causet::outcome::RunFailure>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SeedFailure>(); } }
use causet::outcome::SeedSearch as _;
pin! { fn f(x: &causet::outcome::SeedSearch) { if let causet::outcome::SeedSearch { system: a0, mutant: a1, seeds: a2, events: a3, operations: a4, failed: a5, failures: a6, unknown: a7, unjudged: a8, faults: a9, files: a10, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::vec::Vec<causet::outcome::SeedFailure>) = a6; let _: &(std::vec::Vec<u64>) = a7; let _: &(std::option::Option<causet::outcome::Unjudged>) = a8; let _: &(std::vec::Vec<causet::outcome::FaultSummary>) = a9; let _: &(std::vec::Vec<std::string::String>) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SeedSearch>(); } }
use causet::outcome::SelectionValue as _;
pin! { fn f(x: &causet::outcome::SelectionValue) { if let causet::outcome::SelectionValue { service: a0, attribute: a1, value: a2, selected_with: a3, selected: a4, others_with: a5, others: a6, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SelectionValue>(); } }
use causet::outcome::ServerCoverage as _;
pin! { fn f(x: &causet::outcome::ServerCoverage) { if let causet::outcome::ServerCoverage { name: a0, ok: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ServerCoverage>(); } }
use causet::outcome::Severity as _;
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Low { } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Medium { } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::High { } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Critical { } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { match x { causet::outcome::Severity::Low { .. } | causet::outcome::Severity::Medium { .. } | causet::outcome::Severity::High { .. } | causet::outcome::Severity::Critical { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Severity>(); } }
pin! { fn f() { let _ = &<causet::outcome::Severity>::ALL; } }
pin! { fn f(a0: causet::outcome::Severity) { let _: &'static str = <causet::outcome::Severity>::id(a0); } }
use causet::outcome::ShownHistory as _;
pin! { fn f(x: &causet::outcome::ShownHistory) { if let causet::outcome::ShownHistory { check: a0, input: a1, total: a2, operations: a3, processes: a4, keys: a5, faults: a6, indices: a7, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<causet::outcome::ShownOperation>) = a3; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(std::vec::Vec<causet::outcome::ShownKey>) = a5; let _: &(std::collections::BTreeMap<(u64, i64), u32>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::ShownHistory>(); } }
use causet::outcome::ShownKey as _;
pin! { fn f(x: &causet::outcome::ShownKey) { if let causet::outcome::ShownKey { name: a0, initial: a1, stuck: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<u32>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::ShownKey>(); } }
use causet::outcome::ShownMoment as _;
pin! { fn f(x: &causet::outcome::ShownMoment) { if let causet::outcome::ShownMoment { position: a0, time_ns: a1, } = x { let _: &(i64) = a0; let _: &(std::option::Option<i64>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy>() {} has::<causet::outcome::ShownMoment>(); } }
use causet::outcome::ShownOperation as _;
pin! { fn f(x: &causet::outcome::ShownOperation) { if let causet::outcome::ShownOperation { index: a0, process: a1, key: a2, label: a3, status: a4, call: a5, ret: a6, line: a7, span: a8, step: a9, is_marked: a10, } = x { let _: &(u32) = a0; let _: &(u32) = a1; let _: &(u32) = a2; let _: &(std::string::String) = a3; let _: &(causet::outcome::OperationStatus) = a4; let _: &(causet::outcome::ShownMoment) = a5; let _: &(std::option::Option<causet::outcome::ShownMoment>) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(std::option::Option<u64>) = a8; let _: &(std::option::Option<(u32, std::string::String)>) = a9; let _: &(bool) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::ShownOperation>(); } }
use causet::outcome::ShownSpan as _;
pin! { fn f(x: &causet::outcome::ShownSpan) { if let causet::outcome::ShownSpan { id: a0, depth: a1, service: a2, node: a3, name: a4, title: a5, kind: a6, start: a7, duration: a8, own: a9, skew: a10, critical: a11, error: a12, notes: a13, attributes: a14, events: a15, links: a16, resource: a17, } = x { let _: &(std::string::String) = a0; let _: &(u32) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::string::String) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(&'static str) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(std::option::Option<u64>) = a8; let _: &(u64) = a9; let _: &(i64) = a10; let _: &(std::vec::Vec<(u64, u64)>) = a11; let _: &(std::option::Option<std::string::String>) = a12; let _: &(std::vec::Vec<std::string::String>) = a13; let _: &(causet::outcome::Pairs) = a14; let _: &(std::vec::Vec<(u64, std::string::String, causet::outcome::Pairs)>) = a15; let _: &(causet::outcome::Pairs) = a16; let _: &(usize) = a17; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::ShownSpan>(); } }
use causet::outcome::ShownTrace as _;
pin! { fn f(x: &causet::outcome::ShownTrace) { if let causet::outcome::ShownTrace { id: a0, start: a1, duration: a2, total: a3, errors: a4, reason: a5, spans: a6, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(&'static str) = a5; let _: &(std::vec::Vec<causet::outcome::ShownSpan>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::outcome::ShownTrace>(); } }
use causet::outcome::ShrunkRun as _;
pin! { fn f(x: &causet::outcome::ShrunkRun) { if let causet::outcome::ShrunkRun { file: a0, before: a1, after: a2, runs: a3, is_complete: a4, repeats: a5, violations: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::ScheduleSize) = a1; let _: &(causet::outcome::ScheduleSize) = a2; let _: &(u64) = a3; let _: &(bool) = a4; let _: &(u64) = a5; let _: &(u64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ShrunkRun>(); } }
use causet::outcome::Simulation as _;
pin! { fn f(x: &causet::outcome::Simulation) { if let causet::outcome::Simulation { system: a0, seed: a1, mutant: a2, servers: a3, clients: a4, events: a5, messages: a6, virtual_ns: a7, ok: a8, failed: a9, unknown: a10, faults: a11, story: a12, wrong: a13, unjudged: a14, files: a15, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(std::vec::Vec<causet::outcome::FaultSummary>) = a11; let _: &(std::vec::Vec<causet::outcome::StoryLine>) = a12; let _: &(std::vec::Vec<causet::outcome::RunFailure>) = a13; let _: &(std::option::Option<std::string::String>) = a14; let _: &(std::vec::Vec<std::string::String>) = a15; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Simulation>(); } }
use causet::outcome::Skip as _;
use causet::outcome::Skipped as _;
use causet::outcome::SlowTrace as _;
pin! { fn f(x: &causet::outcome::SlowTrace) { if let causet::outcome::SlowTrace { trace_id: a0, prefix: a1, root: a2, duration_ns: a3, root_ns: a4, spans: a5, errors: a6, critical_path: a7, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::SpanRef) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::outcome::PathStep>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SlowTrace>(); } }
use causet::outcome::SpanEvent as _;
pin! { fn f(x: &causet::outcome::SpanEvent) { if let causet::outcome::SpanEvent { span: a0, event: a1, time_ns: a2, } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SpanEvent>(); } }
use causet::outcome::SpanRef as _;
pin! { fn f(x: &causet::outcome::SpanRef) { if let causet::outcome::SpanRef { trace_id: a0, span_id: a1, service: a2, operation: a3, place: a4, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::option::Option<causet::outcome::Place>) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SpanRef>(); } }
use causet::outcome::Speedup as _;
pin! { fn f(x: &causet::outcome::Speedup) { if let causet::outcome::Speedup { root_service: a0, root_operation: a1, p95_ns: a2, faster_p95_ns: a3, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Speedup>(); } }
use causet::outcome::StableLatencies as _;
pin! { fn f(x: &causet::outcome::StableLatencies) { if let causet::outcome::StableLatencies { min_ns: a0, p50_ns: a1, p95_ns: a2, p99_ns: a3, max_ns: a4, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::StableLatencies>(); } }
use causet::outcome::Step as _;
pin! { fn f(x: &causet::outcome::Step) { if let causet::outcome::Step { edge: a0, certain: a1, place: a2, } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(causet::outcome::SpanEvent) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Step>(); } }
use causet::outcome::StoryLine as _;
pin! { fn f(x: &causet::outcome::StoryLine) { if let causet::outcome::StoryLine { time_ns: a0, node: a1, text: a2, fault: a3, } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(bool) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::StoryLine>(); } }
use causet::outcome::Summary as _;
pin! { fn f(x: &causet::outcome::Summary) { if let causet::outcome::Summary { spans: a0, traces: a1, services: a2, operations: a3, errors: a4, start_ns: a5, end_ns: a6, timed: a7, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(bool) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Summary>(); } }
use causet::outcome::Sweep as _;
pin! { fn f(x: &causet::outcome::Sweep) { if let causet::outcome::Sweep { system: a0, option: a1, rows: a2, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<causet::outcome::SweepRow>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Sweep>(); } }
use causet::outcome::SweepRow as _;
pin! { fn f(x: &causet::outcome::SweepRow) { if let causet::outcome::SweepRow { value: a0, fault: a1, seeds: a2, failed: a3, p99_ns: a4, outage_ns: a5, caught_up_ns: a6, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<u64>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::SweepRow>(); } }
use causet::outcome::Tables as _;
pin! { fn f(x: &causet::outcome::Tables) { if let causet::outcome::Tables { operations: a0, self_total_ns: a1, dependencies: a2, critical_path: a3, distinctions: a4, timeline: a5, slowest: a6, causal: a7, } = x { let _: &(std::vec::Vec<causet::outcome::OperationStats>) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<causet::outcome::Dependency>) = a2; let _: &(std::vec::Vec<causet::outcome::Bottleneck>) = a3; let _: &(std::vec::Vec<causet::outcome::Distinction>) = a4; let _: &(std::option::Option<causet::outcome::Timeline>) = a5; let _: &(std::vec::Vec<causet::outcome::SlowTrace>) = a6; let _: &(causet::outcome::CausalSummary) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Tables>(); } }
use causet::outcome::TestChange as _;
pin! { fn f(x: &causet::outcome::TestChange) { if let causet::outcome::TestChange { kind: a0, answer: a1, title: a2, code: a3, tests: a4, example: a5, fingerprint: a6, .. } = x { let _: &(causet::outcome::TestChangeKind) = a0; let _: &(causet::outcome::Answer) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(causet::outcome::SpanRef) = a5; let _: &(std::string::String) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TestChange>(); } }
use causet::outcome::TestChangeKind as _;
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::LostCondition { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::LostRefusal { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::LostLock { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::LostTransaction { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::WholeRow { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::Repeated { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::NotUnderstood { } = x { } } }
pin! { fn f(x: &causet::outcome::TestChangeKind) { if let causet::outcome::TestChangeKind::Other { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TestChangeKind>(); } }
use causet::outcome::TimeWindow as _;
pin! { fn f(x: &causet::outcome::TimeWindow) { if let causet::outcome::TimeWindow { traces: a0, start_ns: a1, end_ns: a2, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TimeWindow>(); } }
pin! { fn f(a0: causet::outcome::TimeWindow, a1: causet::outcome::TimeWindow) { let _: causet::outcome::TimeWindow = <causet::outcome::TimeWindow>::and(a0, a1); } }
use causet::outcome::TimedEvent as _;
pin! { fn f(x: &causet::outcome::TimedEvent) { if let causet::outcome::TimedEvent { name: a0, offset_ns: a1, severity: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<std::string::String>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TimedEvent>(); } }
use causet::outcome::Timeline as _;
pin! { fn f(x: &causet::outcome::Timeline) { if let causet::outcome::Timeline { start_ns: a0, step_ns: a1, intervals: a2, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<causet::outcome::Interval>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Timeline>(); } }
use causet::outcome::TraceGroup as _;
pin! { fn f(x: &causet::outcome::TraceGroup) { if let causet::outcome::TraceGroup::Slow { } = x { } } }
pin! { fn f(x: &causet::outcome::TraceGroup) { if let causet::outcome::TraceGroup::Failed { } = x { } } }
pin! { fn f(x: &causet::outcome::TraceGroup) { match x { causet::outcome::TraceGroup::Slow { .. } | causet::outcome::TraceGroup::Failed { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TraceGroup>(); } }
pin! { fn f() { let _ = &<causet::outcome::TraceGroup>::ALL; } }
pin! { fn f(a0: causet::outcome::TraceGroup) { let _: &'static str = <causet::outcome::TraceGroup>::id(a0); } }
use causet::outcome::TraceSpan as _;
use causet::outcome::UnexaminedStatement as _;
pin! { fn f(x: &causet::outcome::UnexaminedStatement) { if let causet::outcome::UnexaminedStatement { statement: a0, count: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::UnexaminedStatement>(); } }
use causet::outcome::Unjudged as _;
pin! { fn f(x: &causet::outcome::Unjudged) { if let causet::outcome::Unjudged { seeds: a0, reason: a1, } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Unjudged>(); } }
use causet::outcome::Unknown as _;
pin! { fn f(x: &causet::outcome::Unknown) { if let causet::outcome::Unknown { kind: a0, detail: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Unknown>(); } }
pin! { fn f(a0: impl std::convert::Into<std::string::String>, a1: impl std::convert::Into<std::string::String>) -> causet::outcome::Unknown { <causet::outcome::Unknown>::new(a0, a1) } }
use causet::outcome::UnreadField as _;
pin! { fn f(x: &causet::outcome::UnreadField) { if let causet::outcome::UnreadField { input: a0, check: a1, field: a2, position: a3, kind: a4, settings: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(causet::outcome::UnreadKind) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::UnreadField>(); } }
use causet::outcome::UnreadKind as _;
pin! { fn f(x: &causet::outcome::UnreadKind) { if let causet::outcome::UnreadKind::Plain { } = x { } } }
pin! { fn f(x: &causet::outcome::UnreadKind) { if let causet::outcome::UnreadKind::Suspect { } = x { } } }
pin! { fn f(x: &causet::outcome::UnreadKind) { if let causet::outcome::UnreadKind::Guessed { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::UnreadKind>(); } }
use causet::outcome::Value as _;
use causet::outcome::ValueHolder as _;
pin! { fn f(x: &causet::outcome::ValueHolder) { if let causet::outcome::ValueHolder { node: a0, since_ns: a1, durable_ns: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(i64) = a1; let _: &(std::option::Option<i64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ValueHolder>(); } }
use causet::outcome::ViolatingOperation as _;
pin! { fn f(x: &causet::outcome::ViolatingOperation) { if let causet::outcome::ViolatingOperation { index: a0, process: a1, function: a2, key: a3, input: a4, output: a5, call: a6, ret: a7, call_ns: a8, return_ns: a9, status: a10, span_id: a11, place: a12, } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<causet::outcome::OperationValue>) = a3; let _: &(causet::outcome::OperationValue) = a4; let _: &(causet::outcome::OperationValue) = a5; let _: &(i64) = a6; let _: &(std::option::Option<i64>) = a7; let _: &(std::option::Option<i64>) = a8; let _: &(std::option::Option<i64>) = a9; let _: &(causet::outcome::OperationStatus) = a10; let _: &(std::option::Option<std::string::String>) = a11; let _: &(std::option::Option<causet::outcome::Place>) = a12; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ViolatingOperation>(); } }
use causet::outcome::Violation as _;
pin! { fn f(x: &causet::outcome::Violation) { if let causet::outcome::Violation { partition: a0, minimal: a1, failed_at: a2, states: a3, operations: a4, because: a5, fingerprint: a6, faults: a7, } = x { let _: &(std::option::Option<causet::outcome::OperationValue>) = a0; let _: &(bool) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::vec::Vec<causet::outcome::ViolatingOperation>) = a4; let _: &(std::vec::Vec<causet::outcome::Reason>) = a5; let _: &(std::string::String) = a6; let _: &(std::vec::Vec<causet::outcome::FaultDuring>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Violation>(); } }
pin! { fn f(a0: &mut causet::outcome::Violation, a1: &[causet::outcome::FaultWindow], a2: impl std::ops::Fn(&causet::outcome::ViolatingOperation) -> std::option::Option<(i64, std::option::Option<i64>)>) { <causet::outcome::Violation>::note_faults(a0, a1, a2); } }
pin! { fn f(a0: &causet::outcome::Violation) { let _: causet::outcome::Conclusion = <causet::outcome::Violation>::conclusion(a0); } }
use causet::outcome::ViolationPeriod as _;
pin! { fn f(x: &causet::outcome::ViolationPeriod) { if let causet::outcome::ViolationPeriod { start_ns: a0, end_ns: a1, logs: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<causet::outcome::LogLine>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ViolationPeriod>(); } }
use causet::outcome::Warning as _;
pin! { fn f(x: &causet::outcome::Warning) { if let causet::outcome::Warning { place: a0, message: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Warning>(); } }
use causet::outcome::Waterfall as _;
pin! { fn f(x: &causet::outcome::Waterfall) { if let causet::outcome::Waterfall { trace_id: a0, start_ns: a1, end_ns: a2, duration_ns: a3, root_ns: a4, spans_total: a5, errors: a6, rows: a7, critical_path: a8, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::outcome::WaterfallRow>) = a7; let _: &(std::vec::Vec<causet::outcome::PathStep>) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Waterfall>(); } }
use causet::outcome::WaterfallLink as _;
pin! { fn f(x: &causet::outcome::WaterfallLink) { if let causet::outcome::WaterfallLink { direction: a0, trace_id: a1, other: a2, present: a3, } = x { let _: &(causet::outcome::LinkDirection) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::SpanRef) = a2; let _: &(bool) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::WaterfallLink>(); } }
use causet::outcome::WaterfallRow as _;
pin! { fn f(x: &causet::outcome::WaterfallRow) { if let causet::outcome::WaterfallRow { span: a0, parent_id: a1, has_parent: a2, in_cycle: a3, depth: a4, kind: a5, start_ns: a6, end_ns: a7, offset_ns: a8, duration_ns: a9, self_ns: a10, critical_ns: a11, critical: a12, error: a13, message: a14, events: a15, links: a16, } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(bool) = a2; let _: &(bool) = a3; let _: &(u64) = a4; let _: &(std::string::String) = a5; let _: &(u64) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(i64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(u64) = a11; let _: &(std::vec::Vec<(u64, u64)>) = a12; let _: &(bool) = a13; let _: &(std::string::String) = a14; let _: &(u64) = a15; let _: &(std::vec::Vec<causet::outcome::WaterfallLink>) = a16; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::WaterfallRow>(); } }
use causet::outcome::Why as _;
pin! { fn f(x: &causet::outcome::Why) { if let causet::outcome::Why { input: a0, fingerprint: a1, mechanism: a2, node: a3, fault: a4, undisturbed: a5, confidence: a6, basis: a7, summary: a8, steps: a9, excerpt: a10, keys: a11, value: a12, holders: a13, needed_faults: a14, answered_by: a15, written_at: a16, fault_between: a17, misstep: a18, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::Mechanism) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a4; let _: &(bool) = a5; let _: &(causet::outcome::Confidence) = a6; let _: &(causet::outcome::WhyBasis) = a7; let _: &(std::string::String) = a8; let _: &(std::vec::Vec<causet::outcome::WhyStep>) = a9; let _: &(causet::outcome::RunExcerpt) = a10; let _: &(std::vec::Vec<std::string::String>) = a11; let _: &(std::option::Option<std::string::String>) = a12; let _: &(std::vec::Vec<causet::outcome::ValueHolder>) = a13; let _: &(std::option::Option<std::vec::Vec<causet::outcome::FaultWindow>>) = a14; let _: &(std::option::Option<std::string::String>) = a15; let _: &(std::option::Option<std::string::String>) = a16; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a17; let _: &(std::option::Option<causet::outcome::Misstep>) = a18; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Why>(); } }
pin! { fn f() { let _ = &<causet::outcome::Why>::MAX_STEPS; } }
use causet::outcome::WhyBasis as _;
pin! { fn f(x: &causet::outcome::WhyBasis) { if let causet::outcome::WhyBasis::History { } = x { } } }
pin! { fn f(x: &causet::outcome::WhyBasis) { if let causet::outcome::WhyBasis::Spans { } = x { } } }
pin! { fn f(x: &causet::outcome::WhyBasis) { if let causet::outcome::WhyBasis::Messages { } = x { } } }
pin! { fn f(x: &causet::outcome::WhyBasis) { if let causet::outcome::WhyBasis::ExactEvents { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::WhyBasis>(); } }
pin! { fn f() { let _ = &<causet::outcome::WhyBasis>::ALL; } }
pin! { fn f(a0: causet::outcome::WhyBasis) { let _: &'static str = <causet::outcome::WhyBasis>::id(a0); } }
use causet::outcome::WhyStep as _;
pin! { fn f(x: &causet::outcome::WhyStep) { if let causet::outcome::WhyStep { text: a0, node: a1, time_ns: a2, span_id: a3, trace_id: a4, event: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<i64>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<u32>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::WhyStep>(); } }
use causet::outcome::Wrong as _;
use causet::outcome::distinct as _;
pin! { fn f(a0: std::vec::Vec<causet::outcome::Issue>) -> std::vec::Vec<causet::outcome::Issue> { causet::outcome::distinct(a0) } }
use causet::outcome::fingerprint as _;
pin! { fn f(a0: &[&str]) -> std::string::String { causet::outcome::fingerprint(a0) } }
use causet::outcome::nearest_to_marks as _;
pin! { fn f(a0: &[bool], a1: usize) -> std::vec::Vec<bool> { causet::outcome::nearest_to_marks(a0, a1) } }
use causet::outcome::path_from as _;
pin! { fn f(a0: &std::path::Path, a1: &std::path::Path) -> std::string::String { causet::outcome::path_from(a0, a1) } }
use causet::overview as _;
use causet::overview::LinksOfTrace as _;
use causet::overview::links_of_trace as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: u128) -> causet::overview::LinksOfTrace { causet::overview::links_of_trace(a0, a1) } }
use causet::overview::missing_links as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: impl std::ops::Fn(causet::store::StoredSpan<'_>) -> bool) -> std::option::Option<causet::outcome::ProblemCount> { causet::overview::missing_links(a0, a1) } }
use causet::overview::overview as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline) -> causet::outcome::Analysis { causet::overview::overview(a0, a1) } }
use causet::overview::overview_of as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline, a2: &(dyn std::ops::Fn(causet::store::StoredSpan<'_>) -> bool)) -> causet::outcome::Analysis { causet::overview::overview_of(a0, a1, a2) } }
use causet::overview::timeline as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> std::option::Option<causet::outcome::Timeline> { causet::overview::timeline(a0, a1) } }
use causet::overview::waterfall as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline, a2: causet::overview::LinksOfTrace) -> causet::outcome::Waterfall { causet::overview::waterfall(a0, a1, a2) } }
use causet::petgraph as _;
use causet::pipeline as _;
use causet::pipeline::AnalyzeOptions as _;
pin! { fn f(x: &causet::pipeline::AnalyzeOptions) { if let causet::pipeline::AnalyzeOptions { filter: a0, thresholds: a1, reference: a2, normal: a3, calls: a4, search: a5, fail_on: a6, } = x { let _: &(causet::pipeline::Filter) = a0; let _: &(causet::detect::Settings) = a1; let _: &(std::option::Option<causet::detect::Tallies>) = a2; let _: &(std::option::Option<causet::root_cause::Traffic>) = a3; let _: &(std::option::Option<causet::compare::Calls>) = a4; let _: &(bool) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::AnalyzeOptions>(); } }
pin! { fn f(a0: &mut causet::pipeline::AnalyzeOptions, a1: &causet::store::SpanStore, a2: impl std::ops::Fn(usize) -> bool) { <causet::pipeline::AnalyzeOptions>::compare_with(a0, a1, a2); } }
use causet::pipeline::BaselineUpdate as _;
pin! { fn f(x: &causet::pipeline::BaselineUpdate) { if let causet::pipeline::BaselineUpdate { entries: a0, new: a1, gone: a2, } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<causet::outcome::Issue>) = a1; let _: &(std::vec::Vec<causet::outcome::Issue>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::BaselineUpdate>(); } }
use causet::pipeline::CheckOptions as _;
pin! { fn f(x: &causet::pipeline::CheckOptions) { if let causet::pipeline::CheckOptions { model: a0, model_options: a1, properties: a2, shrink: a3, fail_fast: a4, lenient: a5, steps: a6, bytes: a7, order: a8, timeout: a9, rules: a10, fail_on: a11, name: a12, folder: a13, } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::vec::Vec<(std::string::String, causet_checkers::history::Value)>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(causet_checkers::Shrink) = a3; let _: &(bool) = a4; let _: &(bool) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(causet::pipeline::OperationOrder) = a8; let _: &(std::option::Option<std::time::Duration>) = a9; let _: &(std::sync::Arc<std::vec::Vec<causet::extract::Rule>>) = a10; let _: &(causet::config::FailOn) = a11; let _: &(std::string::String) = a12; let _: &(std::path::PathBuf) = a13; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::CheckOptions>(); } }
pin! { fn f(a0: &causet::pipeline::CheckOptions) { let _: std::result::Result<(), std::string::String> = <causet::pipeline::CheckOptions>::validate(a0); } }
use causet::pipeline::CheckRequest as _;
pin! { fn f(x: &causet::pipeline::CheckRequest) { if let causet::pipeline::CheckRequest { options: a0, follows_workload: a1, always_explains: a2, traces: a3, .. } = x { let _: &(causet::pipeline::CheckOptions) = a0; let _: &(bool) = a1; let _: &(bool) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::convert::From<causet::pipeline::CheckOptions> + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::CheckRequest>(); } }
pin! { fn f(a0: causet::pipeline::CheckRequest, a1: causet::external::ModelProgram) { let _: causet::pipeline::CheckRequest = <causet::pipeline::CheckRequest>::with_program(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::CheckRequest) { let _: std::result::Result<(), std::string::String> = <causet::pipeline::CheckRequest>::validate(a0); } }
pin! { fn f(a0: &causet::pipeline::CheckRequest, a1: &causet::pipeline::Context) { let _: causet::pipeline::Context = <causet::pipeline::CheckRequest>::reading(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::CheckRequest, a1: &causet::pipeline::Data, a2: &causet::pipeline::Context) { let _: causet::outcome::FullReport = <causet::pipeline::CheckRequest>::check(a0, a1, a2); } }
pin! { fn f(a0: &causet::pipeline::CheckRequest, a1: &causet::pipeline::Inputs, a2: &causet::pipeline::Context, a3: impl std::ops::FnMut(&causet::outcome::FullReport)) { let _: causet::outcome::FullReport = <causet::pipeline::CheckRequest>::check_each(a0, a1, a2, a3); } }
use causet::pipeline::ClusterTest as _;
pin! { fn f(x: &causet::pipeline::ClusterTest) { if let causet::pipeline::ClusterTest { command: a0, trial: a1, workload: a2, guarantee: a3, .. } = x { let _: &(&'static str) = a0; let _: &(causet::harness::TrialPlan) = a1; let _: &(std::string::String) = a2; let _: &(causet::pipeline::Guarantee) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::pipeline::ClusterTest>(); } }
pin! { fn f(a0: &causet::pipeline::ClusterTest, a1: causet::harness::Conducted, a2: &causet::pipeline::Context) { let _: causet::outcome::FullReport = <causet::pipeline::ClusterTest>::check(a0, a1, a2); } }
pin! { fn f(a0: causet::harness::TrialPlan, a1: &str, a2: causet::pipeline::Guarantee) -> causet::pipeline::ClusterTest { <causet::pipeline::ClusterTest>::new(a0, a1, a2) } }
pin! { fn f(a0: causet::pipeline::ClusterTest, a1: causet::pipeline::CheckRequest) { let _: causet::pipeline::ClusterTest = <causet::pipeline::ClusterTest>::checked_by(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::ClusterTest, a1: &mut (dyn causet::harness::ClusterUnderTest), a2: std::boxed::Box<dyn causet::harness::OperationSource>, a3: &causet::pipeline::Context) { let _: std::result::Result<causet::harness::Conducted, std::string::String> = <causet::pipeline::ClusterTest>::record(a0, a1, a2, a3); } }
use causet::pipeline::Context as _;
pin! { fn f(x: &causet::pipeline::Context) { if let causet::pipeline::Context { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::pipeline::Context>(); } }
pin! { fn f(a0: causet::pipeline::Limits) -> causet::pipeline::Context { <causet::pipeline::Context>::limited(a0) } }
pin! { fn f(a0: causet::pipeline::Context, a1: std::sync::Arc<dyn causet::pipeline::Progress>) { let _: causet::pipeline::Context = <causet::pipeline::Context>::with_progress(a0, a1); } }
pin! { fn f(a0: causet::pipeline::Context, a1: fn() -> std::time::Duration) { let _: causet::pipeline::Context = <causet::pipeline::Context>::with_clock(a0, a1); } }
pin! { fn f(a0: causet::pipeline::Context, a1: impl std::ops::FnOnce(&mut causet::formats::ReadOptions)) { let _: causet::pipeline::Context = <causet::pipeline::Context>::with_reading(a0, a1); } }
pin! { fn f(a0: causet::pipeline::Context, a1: &mut causet::pipeline::Filter, a2: &[std::string::String]) { let _: causet::pipeline::Context = <causet::pipeline::Context>::searching(a0, a1, a2); } }
pin! { fn f(a0: &causet::pipeline::Context, a1: causet::pipeline::Limits) { let _: causet::pipeline::Context = <causet::pipeline::Context>::within(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::Context) { let _: &causet_checkers::budget::Stop = <causet::pipeline::Context>::stop(a0); } }
pin! { fn f(a0: &causet::pipeline::Context) { let _: causet::pipeline::Limits = <causet::pipeline::Context>::limits(a0); } }
pin! { fn f(a0: &causet::pipeline::Context) { let _: std::option::Option<causet::outcome::Unknown> = <causet::pipeline::Context>::stopped(a0); } }
pin! { fn f(a0: &causet::pipeline::Context, a1: &str, a2: causet::pipeline::Done) { <causet::pipeline::Context>::at(a0, a1, a2); } }
pin! { fn f(a0: &causet::pipeline::Context, a1: &str) { <causet::pipeline::Context>::begin(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::Context, a1: &str) { <causet::pipeline::Context>::note(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::Context, a1: &str) { <causet::pipeline::Context>::warn(a0, a1); } }
pin! { fn f(a0: &causet::pipeline::Context) { let _: std::time::Duration = <causet::pipeline::Context>::now(a0); } }
use causet::pipeline::Data as _;
pin! { fn f(x: &causet::pipeline::Data) { if let causet::pipeline::Data { spans: a0, histories: a1, inputs: a2, errors: a3, .. } = x { let _: &(causet::store::SpanStore) = a0; let _: &(std::vec::Vec<(usize, causet_checkers::history::History)>) = a1; let _: &(std::vec::Vec<causet::outcome::InputAccount>) = a2; let _: &(std::vec::Vec<causet::outcome::InputError>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Data>(); } }
pin! { fn f(a0: &causet::pipeline::Data, a1: &str) { let _: causet::outcome::Report = <causet::pipeline::Data>::report(a0, a1); } }
use causet::pipeline::Demonstration as _;
pin! { fn f(x: &causet::pipeline::Demonstration) { if let causet::pipeline::Demonstration { seed: a0, report: a1, why: a2, } = x { let _: &(u64) = a0; let _: &(causet::outcome::Report) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Demonstration>(); } }
use causet::pipeline::Done as _;
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Begun { } = x { } } }
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Bytes { 0: a0, 1: a1, } = x { let _: &(u64) = a0; let _: &(std::option::Option<u64>) = a1; } } }
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Items { 0: a0, 1: a1, } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::pipeline::Done) { match x { causet::pipeline::Done::Begun { .. } | causet::pipeline::Done::Bytes { .. } | causet::pipeline::Done::Items { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Done>(); } }
use causet::pipeline::Filter as _;
pin! { fn f(x: &causet::pipeline::Filter) { if let causet::pipeline::Filter { trace: a0, services: a1, operations: a2, since: a3, until: a4, reference: a5, } = x { let _: &(std::option::Option<causet::pipeline::TracePrefix>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<causet::pipeline::Moment>) = a3; let _: &(std::option::Option<causet::pipeline::Moment>) = a4; let _: &(std::option::Option<(causet::pipeline::Moment, causet::pipeline::Moment)>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Filter>(); } }
pin! { fn f(a0: &causet::pipeline::Filter) { let _: bool = <causet::pipeline::Filter>::is_empty(a0); } }
use causet::pipeline::Guarantee as _;
pin! { fn f(x: &causet::pipeline::Guarantee) { if let causet::pipeline::Guarantee::Properties { model: a0, properties: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet::pipeline::Guarantee) { if let causet::pipeline::Guarantee::System { 0: a0, 1: a1, } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::pipeline::Guarantee>(); } }
use causet::pipeline::Inputs as _;
pin! { fn f(x: &causet::pipeline::Inputs) { if let causet::pipeline::Inputs { paths: a0, format: a1, keys: a2, log_regex: a3, strict: a4, ignore: a5, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::option::Option<&'static causet::formats::Format>) = a1; let _: &(causet::formats::KeyMode) = a2; let _: &(std::option::Option<regex::Regex>) = a3; let _: &(bool) = a4; let _: &(causet::formats::input::IgnoreRules) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Inputs>(); } }
pin! { fn f(a0: impl std::iter::IntoIterator<Item = impl std::convert::Into<std::string::String>>) -> causet::pipeline::Inputs { <causet::pipeline::Inputs>::new(a0) } }
use causet::pipeline::Limits as _;
pin! { fn f(x: &causet::pipeline::Limits) { if let causet::pipeline::Limits { timeout: a0, memory: a1, machine: a2, } = x { let _: &(std::option::Option<std::time::Duration>) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(std::option::Option<u64>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Limits>(); } }
use causet::pipeline::Moment as _;
pin! { fn f(x: &causet::pipeline::Moment) { if let causet::pipeline::Moment::At { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::pipeline::Moment) { if let causet::pipeline::Moment::Before { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::pipeline::Moment) { match x { causet::pipeline::Moment::At { .. } | causet::pipeline::Moment::Before { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::pipeline::Moment>(); } }
use causet::pipeline::OperationOrder as _;
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::Times { 0: a0, } = x { let _: &(causet_checkers::Clocks) = a0; } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::MeasuredTimes { } = x { } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::Causal { } = x { } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { match x { causet::pipeline::OperationOrder::Times { .. } | causet::pipeline::OperationOrder::MeasuredTimes { .. } | causet::pipeline::OperationOrder::Causal { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::OperationOrder>(); } }
use causet::pipeline::OrderQuestion as _;
pin! { fn f(x: &causet::pipeline::OrderQuestion) { if let causet::pipeline::OrderQuestion::Pair { 0: a0, 1: a1, } = x { let _: &(causet::pipeline::SpanName) = a0; let _: &(causet::pipeline::SpanName) = a1; } } }
pin! { fn f(x: &causet::pipeline::OrderQuestion) { if let causet::pipeline::OrderQuestion::ConcurrentWith { 0: a0, } = x { let _: &(causet::pipeline::SpanName) = a0; } } }
pin! { fn f(x: &causet::pipeline::OrderQuestion) { match x { causet::pipeline::OrderQuestion::Pair { .. } | causet::pipeline::OrderQuestion::ConcurrentWith { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::OrderQuestion>(); } }
use causet::pipeline::OutputFile as _;
pin! { fn f(x: &causet::pipeline::OutputFile) { if let causet::pipeline::OutputFile { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::io::Write + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::OutputFile>(); } }
pin! { fn f(a0: &std::path::Path) -> std::io::Result<causet::pipeline::OutputFile> { <causet::pipeline::OutputFile>::create(a0) } }
pin! { fn f(a0: causet::pipeline::OutputFile) { let _: std::io::Result<()> = <causet::pipeline::OutputFile>::finish(a0); } }
pin! { fn f(a0: &std::path::Path, a1: &[u8]) -> std::io::Result<()> { <causet::pipeline::OutputFile>::write(a0, a1) } }
use causet::pipeline::Plan as _;
pin! { fn f(x: &causet::pipeline::Plan) { if let causet::pipeline::Plan { loaded: a0, checks: a1, expectations: a2, suppressions: a3, baseline: a4, thresholds: a5, fail_on: a6, ignore: a7, } = x { let _: &(causet::config::Loaded) = a0; let _: &(std::vec::Vec<causet::pipeline::CheckOptions>) = a1; let _: &(std::vec::Vec<causet::pipeline::PlannedExpectation>) = a2; let _: &(std::vec::Vec<causet::gate::suppress::Suppression>) = a3; let _: &(std::option::Option<causet::gate::baseline::KnownIssues>) = a4; let _: &(causet::detect::Settings) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; let _: &(causet::formats::input::IgnoreRules) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Plan>(); } }
pin! { fn f(a0: causet::config::Loaded) -> std::result::Result<causet::pipeline::Plan, std::vec::Vec<causet::outcome::InputError>> { <causet::pipeline::Plan>::new(a0) } }
pin! { fn f(a0: &causet::pipeline::Plan) { let _: bool = <causet::pipeline::Plan>::wants_traces(a0); } }
pin! { fn f(a0: &causet::pipeline::Plan) { let _: std::path::PathBuf = <causet::pipeline::Plan>::baseline_path(a0); } }
pin! { fn f(a0: &causet::pipeline::Plan, a1: &causet::pipeline::Inputs, a2: &causet::pipeline::Context) { let _: causet::outcome::FullReport = <causet::pipeline::Plan>::run(a0, a1, a2); } }
use causet::pipeline::PlannedExpectation as _;
pin! { fn f(x: &causet::pipeline::PlannedExpectation) { if let causet::pipeline::PlannedExpectation { name: a0, line: a1, that: a2, } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(causet::gate::Expression) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::PlannedExpectation>(); } }
use causet::pipeline::Progress as _;
pin! { fn f<This: causet::pipeline::Progress>(a0: &This, a1: &str, a2: causet::pipeline::Done) { <This as causet::pipeline::Progress>::at(a0, a1, a2); } }
pin! { fn f<This: causet::pipeline::Progress>(a0: &This, a1: &str) { <This as causet::pipeline::Progress>::note(a0, a1); } }
pin! { fn f<This: causet::pipeline::Progress>(a0: &This, a1: &str) { <This as causet::pipeline::Progress>::warn(a0, a1); } }
const _: () = { struct Own<T>(T); impl<This: causet::pipeline::Progress> causet::pipeline::Progress for Own<This> where Self: std::marker::Send + std::marker::Sync { fn at(self: &Self, _: &str, _: causet::pipeline::Done) { loop {} } } };
use causet::pipeline::QueryOptions as _;
pin! { fn f(x: &causet::pipeline::QueryOptions) { if let causet::pipeline::QueryOptions { conditions: a0, by: a1, sums: a2, percentiles: a3, filter: a4, limit: a5, traces: a6, sort: a7, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(causet::pipeline::Filter) = a4; let _: &(std::option::Option<usize>) = a5; let _: &(std::option::Option<causet::pipeline::TraceOrder>) = a6; let _: &(std::option::Option<std::string::String>) = a7; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::QueryOptions>(); } }
use causet::pipeline::RaceOptions as _;
pin! { fn f(x: &causet::pipeline::RaceOptions) { if let causet::pipeline::RaceOptions { predict: a0, schema: a1, clock_uncertainty: a2, .. } = x { let _: &(bool) = a0; let _: &(std::option::Option<std::path::PathBuf>) = a1; let _: &(std::option::Option<std::time::Duration>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::RaceOptions>(); } }
use causet::pipeline::SimulateOptions as _;
pin! { fn f(x: &causet::pipeline::SimulateOptions) { if let causet::pipeline::SimulateOptions { shrink: a0, out: a1, } = x { let _: &(bool) = a0; let _: &(std::option::Option<std::path::PathBuf>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::SimulateOptions>(); } }
use causet::pipeline::SpanName as _;
pin! { fn f(x: &causet::pipeline::SpanName) { if let causet::pipeline::SpanName { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::pipeline::SpanName>(); } }
use causet::pipeline::TraceOrder as _;
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Slowest { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Latest { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Spans { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Errors { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Matches { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Trace { } = x { } } }
pin! { fn f(x: &causet::pipeline::TraceOrder) { if let causet::pipeline::TraceOrder::Root { } = x { } } }
pin! { fn f() { fn has<T: ?Sized + clap::ValueEnum + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::TraceOrder>(); } }
use causet::pipeline::TracePrefix as _;
pin! { fn f(x: &causet::pipeline::TracePrefix) { if let causet::pipeline::TracePrefix { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::pipeline::TracePrefix>(); } }
use causet::pipeline::analyze as _;
pin! { fn f(a0: &causet::pipeline::Data, a1: &causet::pipeline::AnalyzeOptions, a2: &causet::pipeline::Context) -> std::result::Result<causet::outcome::Report, std::string::String> { causet::pipeline::analyze(a0, a1, a2) } }
use causet::pipeline::analyze_inputs as _;
pin! { fn f(a0: &causet::pipeline::Inputs, a1: &[std::string::String], a2: &causet::pipeline::AnalyzeOptions, a3: &causet::pipeline::Context) -> std::result::Result<causet::outcome::FullReport, std::string::String> { causet::pipeline::analyze_inputs(a0, a1, a2, a3) } }
use causet::pipeline::available_memory as _;
pin! { fn f() -> std::option::Option<u64> { causet::pipeline::available_memory() } }
use causet::pipeline::check as _;
pin! { fn f(a0: &causet::pipeline::Data, a1: &causet::pipeline::CheckOptions, a2: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::check(a0, a1, a2) } }
use causet::pipeline::check_each as _;
pin! { fn f(a0: &causet::pipeline::Inputs, a1: &causet::pipeline::CheckOptions, a2: &causet::pipeline::Context, a3: impl std::ops::FnMut(&causet::outcome::Report)) -> causet::outcome::Report { causet::pipeline::check_each(a0, a1, a2, a3) } }
use causet::pipeline::clocks_within as _;
pin! { fn f(a0: &causet::units::ClockDifference) -> causet_checkers::Clocks { causet::pipeline::clocks_within(a0) } }
use causet::pipeline::consensus_names as _;
pin! { fn f(a0: &causet::config::Loaded, a1: &mut causet::detect::Settings) { causet::pipeline::consensus_names(a0, a1) } }
use causet::pipeline::convert as _;
pin! { fn f<W: std::io::Write + std::marker::Send>(a0: &causet::pipeline::Data, a1: &causet::formats::Format, a2: impl std::ops::FnOnce() -> std::io::Result<W>, a3: &causet::pipeline::Context) -> std::result::Result<usize, std::string::String> { causet::pipeline::convert::<W>(a0, a1, a2, a3) } }
use causet::pipeline::demonstrate as _;
pin! { fn f() -> std::result::Result<causet::pipeline::Demonstration, std::string::String> { causet::pipeline::demonstrate() } }
use causet::pipeline::describe as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: &causet::sim::Run, a2: &causet::lab::Judgement) -> causet::outcome::Simulation { causet::pipeline::describe(a0, a1, a2) } }
use causet::pipeline::diff as _;
pin! { fn f(a0: &causet::pipeline::Data, a1: &causet::pipeline::Data, a2: std::option::Option<causet::outcome::Severity>, a3: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::diff(a0, a1, a2, a3) } }
use causet::pipeline::diff_inputs as _;
pin! { fn f(a0: &[std::string::String], a1: &causet::pipeline::Inputs, a2: std::option::Option<causet::outcome::Severity>, a3: &causet::pipeline::Context) -> std::result::Result<causet::outcome::FullReport, std::string::String> { causet::pipeline::diff_inputs(a0, a1, a2, a3) } }
use causet::pipeline::discard_unfinished as _;
pin! { fn f() { causet::pipeline::discard_unfinished() } }
use causet::pipeline::explain_sealed as _;
pin! { fn f(a0: &causet::lab::diagnosis::DiagnosedRun, a1: std::option::Option<&std::path::Path>) -> std::result::Result<[causet::outcome::Why; 2], std::string::String> { causet::pipeline::explain_sealed(a0, a1) } }
use causet::pipeline::gate as _;
pin! { fn f(a0: &causet::pipeline::Plan, a1: &causet::pipeline::Inputs, a2: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::gate(a0, a1, a2) } }
use causet::pipeline::ignore_rules as _;
pin! { fn f(a0: &causet::config::Loaded) -> std::result::Result<causet::formats::input::IgnoreRules, std::vec::Vec<causet::outcome::InputError>> { causet::pipeline::ignore_rules(a0) } }
use causet::pipeline::is_conclusive as _;
pin! { fn f(a0: &causet::outcome::Report) -> bool { causet::pipeline::is_conclusive(a0) } }
use causet::pipeline::key_mode as _;
pin! { fn f(a0: causet::config::KeyOption) -> causet::formats::KeyMode { causet::pipeline::key_mode(a0) } }
use causet::pipeline::kill_mutants as _;
pin! { fn f(a0: &[(&'static (dyn causet::node::System), &'static causet::node::Mutant)], a1: u64, a2: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::kill_mutants(a0, a1, a2) } }
use causet::pipeline::order as _;
pin! { fn f(a0: &causet::pipeline::Data, a1: &causet::pipeline::OrderQuestion, a2: &causet::pipeline::Context) -> std::result::Result<causet::outcome::Report, std::string::String> { causet::pipeline::order(a0, a1, a2) } }
use causet::pipeline::play_script as _;
pin! { fn f(a0: &causet::lab::Script, a1: bool) -> causet::outcome::Report { causet::pipeline::play_script(a0, a1) } }
use causet::pipeline::query as _;
pin! { fn f(a0: &causet::pipeline::Data, a1: &causet::pipeline::QueryOptions, a2: &causet::pipeline::Context) -> std::result::Result<causet::outcome::FullReport, std::string::String> { causet::pipeline::query(a0, a1, a2) } }
use causet::pipeline::races as _;
pin! { fn f(a0: &causet::pipeline::Inputs, a1: &causet::pipeline::RaceOptions, a2: &causet::pipeline::Context) -> causet::outcome::FullReport { causet::pipeline::races(a0, a1, a2) } }
use causet::pipeline::read as _;
pin! { fn f(a0: &causet::pipeline::Inputs, a1: &causet::pipeline::Context) -> causet::pipeline::Data { causet::pipeline::read(a0, a1) } }
use causet::pipeline::read_bytes as _;
pin! { fn f(a0: &str, a1: &[u8], a2: &causet::pipeline::Context) -> causet::pipeline::Data { causet::pipeline::read_bytes(a0, a1, a2) } }
use causet::pipeline::readable_format as _;
pin! { fn f(a0: &str) -> std::result::Result<&'static causet::formats::Format, std::string::String> { causet::pipeline::readable_format(a0) } }
use causet::pipeline::simulate as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: &causet::pipeline::SimulateOptions, a2: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::simulate(a0, a1, a2) } }
use causet::pipeline::simulate_and_explain as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: &causet::pipeline::SimulateOptions, a2: &causet::pipeline::Context) -> causet::outcome::FullReport { causet::pipeline::simulate_and_explain(a0, a1, a2) } }
use causet::pipeline::simulate_exhaustively as _;
pin! { fn f(a0: &causet::lab::Exploration, a1: &std::path::Path, a2: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::simulate_exhaustively(a0, a1, a2) } }
use causet::pipeline::simulate_seeds as _;
pin! { fn f(a0: impl std::ops::Fn(u64) -> causet::lab::Experiment + std::marker::Sync, a1: std::ops::RangeInclusive<u64>, a2: &causet::pipeline::SimulateOptions, a3: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::simulate_seeds(a0, a1, a2, a3) } }
use causet::pipeline::sweep as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: (&str, &[std::string::String]), a2: &[(&'static causet::sim::faults::Fault, f64)], a3: &std::ops::RangeInclusive<u64>, a4: &causet::pipeline::Context) -> causet::outcome::Report { causet::pipeline::sweep(a0, a1, a2, a3, a4) } }
use causet::pipeline::traces as _;
pin! { fn f(a0: &causet::lab::Experiment, a1: &causet::sim::Run) -> causet::store::SpanStore { causet::pipeline::traces(a0, a1) } }
use causet::pipeline::update_baseline as _;
pin! { fn f(a0: &causet::pipeline::Plan, a1: &causet::outcome::Report, a2: bool) -> std::io::Result<causet::pipeline::BaselineUpdate> { causet::pipeline::update_baseline(a0, a1, a2) } }
use causet::pipeline::with_defaults as _;
pin! { fn f(a0: causet::config::Config) -> causet::config::Config { causet::pipeline::with_defaults(a0) } }
#[cfg(feature = "probe")] use causet::probe as _;
#[cfg(feature = "probe")] use causet::probe::DatabaseUrl as _;
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::DatabaseUrl) { if let causet::probe::DatabaseUrl { .. } = x { } } }
#[cfg(feature = "probe")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::probe::DatabaseUrl>(); } }
#[cfg(feature = "probe")] pin! { fn f(a0: &str, a1: std::option::Option<&str>) -> std::result::Result<causet::probe::DatabaseUrl, std::string::String> { <causet::probe::DatabaseUrl>::parse(a0, a1) } }
#[cfg(feature = "probe")] use causet::probe::IsolationSetting as _;
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::IsolationSetting) { if let causet::probe::IsolationSetting::ReadUncommitted { } = x { } } }
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::IsolationSetting) { if let causet::probe::IsolationSetting::ReadCommitted { } = x { } } }
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::IsolationSetting) { if let causet::probe::IsolationSetting::RepeatableRead { } = x { } } }
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::IsolationSetting) { if let causet::probe::IsolationSetting::Serializable { } = x { } } }
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::IsolationSetting) { if let causet::probe::IsolationSetting::Linearizable { } = x { } } }
#[cfg(feature = "probe")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::probe::IsolationSetting>(); } }
#[cfg(feature = "probe")] pin! { fn f() { let _ = &<causet::probe::IsolationSetting>::ALL; } }
#[cfg(feature = "probe")] pin! { fn f(a0: causet::probe::IsolationSetting) { let _: &'static str = <causet::probe::IsolationSetting>::id(a0); } }
#[cfg(feature = "probe")] use causet::probe::ProbedDatabase as _;
#[cfg(feature = "probe")] pin! { fn f(x: &causet::probe::ProbedDatabase) { if let causet::probe::ProbedDatabase { .. } = x { } } }
#[cfg(feature = "probe")] pin! { fn f() { fn has<T: ?Sized + causet::harness::ClusterUnderTest + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::probe::ProbedDatabase>(); } }
#[cfg(feature = "probe")] pin! { fn f(a0: std::vec::Vec<causet::probe::DatabaseUrl>, a1: std::option::Option<causet::probe::DatabaseUrl>, a2: std::option::Option<causet::probe::IsolationSetting>, a3: std::time::Duration) -> std::result::Result<causet::probe::ProbedDatabase, std::string::String> { <causet::probe::ProbedDatabase>::open(a0, a1, a2, a3) } }
#[cfg(feature = "probe")] pin! { fn f(a0: &causet::probe::ProbedDatabase, a1: std::option::Option<&str>) { let _: std::result::Result<&'static causet::harness::workloads::StandardWorkload, std::string::String> = <causet::probe::ProbedDatabase>::workload(a0, a1); } }
#[cfg(feature = "probe")] pin! { fn f(a0: &causet::probe::ProbedDatabase) { let _: causet::probe::IsolationSetting = <causet::probe::ProbedDatabase>::level(a0); } }
#[cfg(feature = "probe")] pin! { fn f(a0: &causet::probe::ProbedDatabase) { let _: &str = <causet::probe::ProbedDatabase>::namespace(a0); } }
#[cfg(feature = "probe")] pin! { fn f(a0: &causet::probe::ProbedDatabase, a1: &causet::harness::workloads::StandardWorkload) { let _: &'static str = <causet::probe::ProbedDatabase>::promise(a0, a1); } }
#[cfg(feature = "probe")] pin! { fn f(a0: &causet::probe::ProbedDatabase) { let _: &[std::string::String] = <causet::probe::ProbedDatabase>::leftovers(a0); } }
use causet::query as _;
use causet::query::attribute_keys as _;
pin! { fn f(a0: &causet::store::SpanStore) -> std::vec::Vec<&str> { causet::query::attribute_keys(a0) } }
use causet::query::polars as _;
use causet::query::span_frame as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &[&str]) -> causet::query::polars::prelude::PolarsResult<causet::query::polars::prelude::DataFrame> { causet::query::span_frame(a0, a1) } }
use causet::registry as _;
use causet::registry::Entry as _;
pin! { fn f(x: &causet::registry::Entry) { if let causet::registry::Entry { id: a0, summary: a1, documentation: a2, example: a3, } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::registry::Entry>(); } }
pin! { fn f(a0: &'static str, a1: &'static str) -> causet::registry::Entry { <causet::registry::Entry>::documented(a0, a1) } }
use causet::registry::no_such as _;
use causet::registry::suggest as _;
use causet::report as _;
use causet::report::ALL as _;
pin! { fn f() { let _ = &causet::report::ALL; } }
use causet::report::Look as _;
pin! { fn f(x: &causet::report::Look) { if let causet::report::Look { width: a0, height: a1, limit: a2, waterfall: a3, verbosity: a4, rules: a5, } = x { let _: &(usize) = a0; let _: &(std::option::Option<u16>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(std::option::Option<usize>) = a3; let _: &(i8) = a4; let _: &(fn() -> std::vec::Vec<causet::registry::Entry>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::report::Look>(); } }
use causet::report::Renderer as _;
pin! { fn f(x: &causet::report::Renderer) { if let causet::report::Renderer { entry: a0, syntax: a2, summary: a3, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::report::Syntax) = a2; let _: &(std::option::Option<fn(&causet::outcome::Report) -> std::string::String>) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::report::Renderer>(); } }
pin! { fn f(a0: &causet::report::Renderer, a1: &causet::outcome::Report, a2: &causet::report::Look) { let _: std::string::String = <causet::report::Renderer>::render(a0, a1, a2); } }
pin! { fn f(a0: &causet::report::Renderer, a1: &causet::outcome::FullReport, a2: &causet::report::Look) { let _: std::string::String = <causet::report::Renderer>::render_full(a0, a1, a2); } }
use causet::report::SCHEMA_VERSION as _;
pin! { fn f() { let _ = &causet::report::SCHEMA_VERSION; } }
use causet::report::Syntax as _;
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Text { } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Json { } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Markup { } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Commands { } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { match x { causet::report::Syntax::Text { .. } | causet::report::Syntax::Json { .. } | causet::report::Syntax::Markup { .. } | causet::report::Syntax::Commands { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::report::Syntax>(); } }
use causet::report::by_id as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet::report::Renderer> { causet::report::by_id(a0) } }
use causet::report::explanation as _;
pin! { fn f(a0: &causet::outcome::Why, a1: &causet::report::Look) -> std::string::String { causet::report::explanation(a0, a1) } }
use causet::report::inert as _;
pin! { fn f(a0: &str, a1: causet::report::Syntax) -> std::borrow::Cow<'_, str> { causet::report::inert(a0, a1) } }
use causet::report::schema as _;
pin! { fn f() -> std::string::String { causet::report::schema() } }
use causet::root_cause as _;
use causet::root_cause::RANKERS as _;
pin! { fn f() { let _ = &causet::root_cause::RANKERS; } }
use causet::root_cause::Traffic as _;
pin! { fn f<T: std::cmp::Ord>(x: &causet::root_cause::Traffic<T>) { if let causet::root_cause::Traffic { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family) -> causet::root_cause::Traffic { <causet::root_cause::Traffic>::new(a0, a1) } }
pin! { fn f<const N: usize>(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: impl std::ops::Fn(usize) -> std::option::Option<usize>) -> [causet::root_cause::Traffic; N] { <causet::root_cause::Traffic>::split::<N>(a0, a1, a2) } }
pin! { fn f(a0: &causet::root_cause::Traffic) { let _: causet::outcome::TimeWindow = <causet::root_cause::Traffic>::traces(a0); } }
pin! { fn f(a0: &mut causet::root_cause::Traffic, a1: causet::root_cause::Traffic) { <causet::root_cause::Traffic>::merge(a0, a1); } }
use causet::root_cause::compare as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: std::option::Option<&causet::root_cause::Traffic>, a3: &mut causet::outcome::Analysis) { causet::root_cause::compare(a0, a1, a2, a3) } }
use causet::root_cause::scores as _;
pin! { fn f(a0: &causet::root_cause::Traffic, a1: &causet::root_cause::Traffic) -> std::vec::Vec<(std::string::String, f64)> { causet::root_cause::scores(a0, a1) } }
use causet::root_cause::search as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::calls::Family, a2: &[std::option::Option<u64>]) -> std::vec::Vec<causet::outcome::RootCause> { causet::root_cause::search(a0, a1, a2) } }
use causet::root_cause::suspects as _;
pin! { fn f(a0: &causet::root_cause::Traffic, a1: &causet::root_cause::Traffic) -> std::vec::Vec<causet::outcome::RootCause> { causet::root_cause::suspects(a0, a1) } }
#[cfg(feature = "serve")] use causet::runtime as _;
#[cfg(feature = "serve")] use causet::runtime::MapReduceProgram as _;
#[cfg(feature = "serve")] pin! { fn f<This: causet::runtime::MapReduceProgram>(a0: &This, a1: &[u8]) { let _: std::io::Result<std::vec::Vec<u8>> = <This as causet::runtime::MapReduceProgram>::map(a0, a1); } }
#[cfg(feature = "serve")] pin! { fn f<This: causet::runtime::MapReduceProgram>(a0: &This, a1: &[u8]) { let _: std::io::Result<std::vec::Vec<u8>> = <This as causet::runtime::MapReduceProgram>::reduce(a0, a1); } }
#[cfg(feature = "serve")] const _: () = { struct Own<T>(T); impl<This: causet::runtime::MapReduceProgram> causet::runtime::MapReduceProgram for Own<This> where Self: std::marker::Send + std::marker::Sync { fn map(self: &Self, _: &[u8]) -> std::io::Result<std::vec::Vec<u8>> { loop {} } fn reduce(self: &Self, _: &[u8]) -> std::io::Result<std::vec::Vec<u8>> { loop {} } } };
#[cfg(feature = "serve")] use causet::runtime::ServeOptions as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServeOptions) { if let causet::runtime::ServeOptions { index: a0, cluster: a1, initial_members: a2, rebuild: a3, correct_layout: a4, data: a5, storage: a6, listen: a7, metrics: a8, options: a10, mutant: a11, secret: a12, spans: a13, sample: a15, clock_uncertainty: a16, files: a17, program: a18, .. } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(bool) = a3; let _: &(bool) = a4; let _: &(std::path::PathBuf) = a5; let _: &(std::option::Option<causet::runtime::Storage>) = a6; let _: &(std::string::String) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a10; let _: &(std::option::Option<&'static causet::node::Mutant>) = a11; let _: &(std::option::Option<std::vec::Vec<u8>>) = a12; let _: &(std::vec::Vec<causet::runtime::SpanTarget>) = a13; let _: &(f64) = a15; let _: &(std::time::Duration) = a16; let _: &(std::option::Option<std::path::PathBuf>) = a17; let _: &(std::sync::Arc<dyn causet::runtime::MapReduceProgram>) = a18; } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::runtime::ServeOptions>(); } }
#[cfg(feature = "serve")] pin! { fn f(a0: usize, a1: std::vec::Vec<std::string::String>, a2: std::path::PathBuf) -> causet::runtime::ServeOptions { <causet::runtime::ServeOptions>::new(a0, a1, a2) } }
#[cfg(feature = "serve")] use causet::runtime::ServerNews as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServerNews) { if let causet::runtime::ServerNews::Ready { clients: a0, servers: a1, } = x { let _: &(std::net::SocketAddr) = a0; let _: &(std::net::SocketAddr) = a1; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServerNews) { if let causet::runtime::ServerNews::Milestone { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServerNews) { if let causet::runtime::ServerNews::Warning { 0: a0, } = x { let _: &(std::string::String) = a0; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServerNews) { if let causet::runtime::ServerNews::Metrics { 0: a0, } = x { let _: &(std::net::SocketAddr) = a0; } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::runtime::ServerNews>(); } }
#[cfg(feature = "serve")] use causet::runtime::ShellProgram as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ShellProgram) { if let causet::runtime::ShellProgram { .. } = x { } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + causet::runtime::MapReduceProgram + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::runtime::ShellProgram>(); } }
#[cfg(feature = "serve")] pin! { fn f(a0: impl std::convert::Into<std::string::String>, a1: impl std::convert::Into<std::string::String>) -> causet::runtime::ShellProgram { <causet::runtime::ShellProgram>::new(a0, a1) } }
#[cfg(feature = "serve")] use causet::runtime::SpanTarget as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::SpanTarget) { if let causet::runtime::SpanTarget::File { 0: a0, } = x { let _: &(std::path::PathBuf) = a0; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::SpanTarget) { if let causet::runtime::SpanTarget::Otlp { url: a0, headers: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a1; } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::runtime::SpanTarget>(); } }
#[cfg(feature = "serve")] use causet::runtime::Storage as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::Storage) { if let causet::runtime::Storage::Memory { } = x { } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::Storage) { if let causet::runtime::Storage::Disk { } = x { } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::runtime::Storage>(); } }
#[cfg(feature = "serve")] use causet::runtime::WordCount as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::WordCount) { if let causet::runtime::WordCount { } = x { } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + causet::runtime::MapReduceProgram + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::runtime::WordCount>(); } }
#[cfg(feature = "serve")] use causet::runtime::serve as _;
#[cfg(feature = "serve")] pin! { fn f(a0: &(dyn causet::node::System), a1: &causet::runtime::ServeOptions, a2: &(dyn std::ops::Fn() -> bool), a3: impl std::ops::Fn(causet::runtime::ServerNews) + std::marker::Send + std::marker::Sync + 'static) -> std::result::Result<(), std::string::String> { causet::runtime::serve(a0, a1, a2, a3) } }
#[cfg(feature = "serve")] use causet::served as _;
#[cfg(feature = "serve")] use causet::served::ServedCluster as _;
#[cfg(feature = "serve")] pin! { fn f(x: &causet::served::ServedCluster) { if let causet::served::ServedCluster { options: a0, mutant: a1, initial_members: a2, storage: a3, .. } = x { let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(causet::runtime::Storage) = a3; } } }
#[cfg(feature = "serve")] pin! { fn f() { fn has<T: ?Sized + causet::harness::ClusterUnderTest + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::served::ServedCluster>(); } }
#[cfg(feature = "serve")] pin! { fn f(a0: std::path::PathBuf, a1: &'static causet::node::SystemInfo, a2: usize) -> causet::served::ServedCluster { <causet::served::ServedCluster>::new(a0, a1, a2) } }
use causet::sim as _;
use causet::sim::Act as _;
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Wipe { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Jump { 0: a0, 1: a1, } = x { let _: &(causet::node::NodeId) = a0; let _: &(i64) = a1; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Rot { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::RotBlob { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::LoseSent { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Restart { 0: a0, } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Reconfigure { } = x { } } }
pin! { fn f(x: &causet::sim::Act) { match x { causet::sim::Act::Wipe { .. } | causet::sim::Act::Jump { .. } | causet::sim::Act::Rot { .. } | causet::sim::Act::RotBlob { .. } | causet::sim::Act::LoseSent { .. } | causet::sim::Act::Restart { .. } | causet::sim::Act::Reconfigure { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Act>(); } }
use causet::sim::Attempt as _;
use causet::sim::Conditions as _;
pin! { fn f(x: &causet::sim::Conditions) { if let causet::sim::Conditions { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Conditions>(); } }
pin! { fn f(a0: causet::node::Cluster) -> causet::sim::Conditions { <causet::sim::Conditions>::new(a0) } }
pin! { fn f(a0: &mut causet::sim::Conditions) { <causet::sim::Conditions>::clear(a0); } }
pin! { fn f(a0: &causet::sim::Conditions) { let _: causet::node::Cluster = <causet::sim::Conditions>::cluster(a0); } }
pin! { fn f(a0: &causet::sim::Conditions, a1: causet::node::NodeId, a2: causet::node::NodeId) { let _: &causet::sim::LinkState = <causet::sim::Conditions>::link(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::Conditions, a1: causet::node::NodeId, a2: causet::node::NodeId) { let _: &mut causet::sim::LinkState = <causet::sim::Conditions>::link_mut(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::Conditions, a1: &[causet::node::NodeId], a2: impl std::ops::Fn(&mut causet::sim::LinkState)) { <causet::sim::Conditions>::links_of(a0, a1, a2); } }
pin! { fn f(a0: &causet::sim::Conditions, a1: causet::node::NodeId) { let _: &causet::sim::NodeCondition = <causet::sim::Conditions>::node(a0, a1); } }
pin! { fn f(a0: &mut causet::sim::Conditions, a1: &[causet::node::NodeId], a2: impl std::ops::Fn(&mut causet::sim::NodeCondition)) { <causet::sim::Conditions>::nodes_mut(a0, a1, a2); } }
use causet::sim::Config as _;
use causet::sim::Cue as _;
pin! { fn f(x: &causet::sim::Cue) { if let causet::sim::Cue { note: a0, node: a1, count: a2, after: a3, lag_ns: a4, latest_ns: a5, named: a6, } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<causet::node::NodeId>) = a1; let _: &(u64) = a2; let _: &(std::option::Option<causet::sim::WindowId>) = a3; let _: &(u64) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(bool) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Cue>(); } }
pin! { fn f(a0: &str, a1: u64) -> causet::sim::Cue { <causet::sim::Cue>::new(a0, a1) } }
use causet::sim::Disk as _;
pin! { fn f(x: &causet::sim::Disk) { if let causet::sim::Disk { busy_until: a6, .. } = x { let _: &(u64) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Disk>(); } }
pin! { fn f(a0: &mut causet::sim::Disk, a1: causet::node::host::NewWrite, a2: bool) { <causet::sim::Disk>::write(a0, a1, a2); } }
pin! { fn f(a0: &causet::sim::Disk) { let _: std::option::Option<causet::node::Barrier> = <causet::sim::Disk>::next_write(a0); } }
pin! { fn f(a0: &mut causet::sim::Disk) { <causet::sim::Disk>::lose_cache(a0); } }
pin! { fn f(a0: &mut causet::sim::Disk, a1: causet::node::Barrier, a2: std::option::Option<causet::sim::WindowId>) { <causet::sim::Disk>::sync(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::Disk, a1: &causet::sim::DiskCondition, a2: &mut causet::node::Random) { let _: std::vec::Vec<causet::sim::WindowId> = <causet::sim::Disk>::crash(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::Disk) { let _: bool = <causet::sim::Disk>::wipe(a0); } }
pin! { fn f(a0: &mut causet::sim::Disk, a1: &mut causet::node::Random) { let _: bool = <causet::sim::Disk>::rot_blob(a0, a1); } }
pin! { fn f(a0: &mut causet::sim::Disk) { let _: bool = <causet::sim::Disk>::rot_blobs(a0); } }
pin! { fn f(a0: &mut causet::sim::Disk, a1: &mut causet::node::Random) { let _: bool = <causet::sim::Disk>::rot(a0, a1); } }
pin! { fn f(a0: &mut causet::sim::Disk) { let _: causet::node::host::DiskContents = <causet::sim::Disk>::found(a0); } }
pin! { fn f(a0: &causet::sim::Disk, a1: &str) { let _: std::option::Option<&[u8]> = <causet::sim::Disk>::load_blob(a0, a1); } }
use causet::sim::DiskCondition as _;
pin! { fn f(x: &causet::sim::DiskCondition) { if let causet::sim::DiskCondition { lying: a0, tearing: a1, scattering: a2, failing: a3, misdirecting: a4, full: a5, slow: a6, } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<causet::sim::WindowId>) = a2; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a3; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a4; let _: &(std::option::Option<causet::sim::WindowId>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::DiskCondition>(); } }
use causet::sim::End as _;
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Done { } = x { } } }
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Time { } = x { } } }
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Events { } = x { } } }
pin! { fn f(x: &causet::sim::End) { match x { causet::sim::End::Done { .. } | causet::sim::End::Time { .. } | causet::sim::End::Events { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::End>(); } }
use causet::sim::FaultPlan as _;
pin! { fn f<'a>(x: &causet::sim::FaultPlan<'a>) { if let causet::sim::FaultPlan { fault: a0, cluster: a1, random: a2, from_ns: a3, until_ns: a4, triggers: a5, amount: a6, windows: a7, } = x { let _: &(&'static str) = a0; let _: &(causet::node::Cluster) = a1; let _: &(&'a mut causet::node::Random) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(&'a [&'static str]) = a5; let _: &(f64) = a6; let _: &(std::vec::Vec<causet::sim::Window>) = a7; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe>() {} has::<causet::sim::FaultPlan<'a>>(); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: std::vec::Vec<causet::node::NodeId>, a2: u64, a3: u64) { <causet::sim::FaultPlan<'_>>::window(a0, a1, a2, a3); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: u64, a2: u64) { <causet::sim::FaultPlan<'_>>::on_server(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: u64, a2: u64) { <causet::sim::FaultPlan<'_>>::on_side(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: u64, a2: u64) { <causet::sim::FaultPlan<'_>>::triggered(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: std::ops::RangeInclusive<u64>, a2: impl std::ops::Fn(&mut causet::sim::FaultPlan<'_>)) { <causet::sim::FaultPlan<'_>>::several(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::sim::FaultPlan<'_>, a1: u64, a2: u64, a3: u64) { <causet::sim::FaultPlan<'_>>::windows_on_servers(a0, a1, a2, a3); } }
pin! { fn f(a0: &causet::sim::FaultPlan<'_>) { let _: std::ops::RangeInclusive<u64> = <causet::sim::FaultPlan<'_>>::count(a0); } }
pin! { fn f(a0: &causet::sim::FaultPlan<'_>) { let _: u64 = <causet::sim::FaultPlan<'_>>::seconds(a0); } }
use causet::sim::FaultRecord as _;
pin! { fn f(x: &causet::sim::FaultRecord) { if let causet::sim::FaultRecord { fault: a0, nodes: a1, start_ns: a2, end_ns: a3, activations: a4, amount: a5, } = x { let _: &(&'static str) = a0; let _: &(std::vec::Vec<causet::node::NodeId>) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(f64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::FaultRecord>(); } }
use causet::sim::LONGEST as _;
pin! { fn f() { let _ = &causet::sim::LONGEST; } }
use causet::sim::Link as _;
use causet::sim::LinkState as _;
pin! { fn f(x: &causet::sim::LinkState) { if let causet::sim::LinkState { cut: a0, clogged: a1, drop: a2, duplicate: a3, reorder: a4, delay: a5, largest: a6, } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a2; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a3; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a4; let _: &(std::option::Option<(causet::sim::WindowId, u64)>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, usize)>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::LinkState>(); } }
use causet::sim::Load as _;
pin! { fn f(x: &causet::sim::Load) { if let causet::sim::Load::Drawn { workload: a0, keys: a1, operations: a2, burst: a3, } = x { let _: &(causet::node::Workload) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f(x: &causet::sim::Load) { if let causet::sim::Load::Planned { 0: a0, } = x { let _: &(std::vec::Vec<causet::sim::PlannedOperation>) = a0; } } }
pin! { fn f(x: &causet::sim::Load) { match x { causet::sim::Load::Drawn { .. } | causet::sim::Load::Planned { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Load>(); } }
use causet::sim::MILLISECOND as _;
use causet::sim::NodeCondition as _;
pin! { fn f(x: &causet::sim::NodeCondition) { if let causet::sim::NodeCondition { down: a0, paused: a1, slow: a2, disk: a3, clock_offset: a4, clock_error: a5, clock_rate: a6, } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<(causet::sim::WindowId, u64)>) = a2; let _: &(causet::sim::DiskCondition) = a3; let _: &(std::option::Option<(causet::sim::WindowId, i64)>) = a4; let _: &(std::option::Option<(causet::sim::WindowId, i64)>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::NodeCondition>(); } }
use causet::sim::Performed as _;
use causet::sim::Plan as _;
use causet::sim::PlannedOperation as _;
pin! { fn f(x: &causet::sim::PlannedOperation) { if let causet::sim::PlannedOperation { client: a0, at_ns: a1, operation: a2, } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(causet::node::ClientOperation) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::PlannedOperation>(); } }
use causet::sim::Recording as _;
use causet::sim::Run as _;
pin! { fn f(x: &causet::sim::Run) { if let causet::sim::Run { end: a0, observed: a1, faults: a2, story: a3, events: a4, messages: a5, ending_ns: a6, ended_ns: a7, recoveries: a8, } = x { let _: &(causet::sim::End) = a0; let _: &(causet::node::host::Observed) = a1; let _: &(std::vec::Vec<causet::sim::FaultRecord>) = a2; let _: &(std::vec::Vec<(u64, causet::node::NodeId, causet::node::Note)>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(u64) = a7; let _: &(std::vec::Vec<u64>) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Run>(); } }
use causet::sim::SECOND as _;
pin! { fn f() { let _ = &causet::sim::SECOND; } }
use causet::sim::Schedule as _;
pin! { fn f(x: &causet::sim::Schedule) { if let causet::sim::Schedule { windows: a0, } = x { let _: &(std::vec::Vec<causet::sim::Window>) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Schedule>(); } }
pin! { fn f(a0: &[(&'static causet::sim::faults::Fault, f64)], a1: u64, a2: causet::node::Cluster, a3: (u64, u64), a4: &[&'static str]) -> causet::sim::Schedule { <causet::sim::Schedule>::plan(a0, a1, a2, a3, a4) } }
pin! { fn f(a0: &causet::sim::Schedule, a1: causet::node::Cluster) { let _: std::result::Result<(), std::string::String> = <causet::sim::Schedule>::check(a0, a1); } }
pin! { fn f(a0: &causet::sim::Schedule, a1: causet::sim::WindowId) { let _: causet::sim::Schedule = <causet::sim::Schedule>::without(a0, a1); } }
use causet::sim::SimConfig as _;
pin! { fn f(x: &causet::sim::SimConfig) { if let causet::sim::SimConfig { cluster: a0, seed: a1, mutant: a2, options: a3, load: a4, active_ns: a5, settle_ns: a6, schedule: a7, recording: a8, most_events: a9, measures_recovery: a10, } = x { let _: &(causet::node::Cluster) = a0; let _: &(u64) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; let _: &(causet::sim::Load) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(causet::sim::Schedule) = a7; let _: &(causet::sim::Recording) = a8; let _: &(u64) = a9; let _: &(bool) = a10; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::SimConfig>(); } }
use causet::sim::Tape as _;
pin! { fn f(x: &causet::sim::Tape) { if let causet::sim::Tape { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Tape>(); } }
use causet::sim::Variation as _;
pin! { fn f<'a>(x: &causet::sim::Variation<'a>) { if let causet::sim::Variation { bug_off: a0, until_ns: a1, tape: a2, .. } = x { let _: &(std::ops::Range<u64>) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(std::option::Option<&'a causet::sim::Tape>) = a2; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Variation<'a>>(); } }
use causet::sim::When as _;
pin! { fn f(x: &causet::sim::When) { if let causet::sim::When::At { 0: a0, } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::sim::When) { if let causet::sim::When::On { 0: a0, } = x { let _: &(causet::sim::Cue) = a0; } } }
pin! { fn f(x: &causet::sim::When) { match x { causet::sim::When::At { .. } | causet::sim::When::On { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::When>(); } }
use causet::sim::Window as _;
pin! { fn f(x: &causet::sim::Window) { if let causet::sim::Window { fault: a0, nodes: a1, role: a2, when: a3, duration_ns: a4, amount: a5, } = x { let _: &(&'static str) = a0; let _: &(std::vec::Vec<causet::node::NodeId>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(causet::sim::When) = a3; let _: &(u64) = a4; let _: &(f64) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::Window>(); } }
use causet::sim::WindowId as _;
use causet::sim::ambushes as _;
pin! { fn f(a0: u64, a1: causet::sim::WindowId, a2: causet::node::Cluster, a3: (u64, u64), a4: &[&'static str], a5: impl std::ops::Fn(&str) -> bool) -> std::vec::Vec<causet::sim::Window> { causet::sim::ambushes(a0, a1, a2, a3, a4, a5) } }
use causet::sim::dense as _;
pin! { fn f(a0: u64, a1: causet::node::Cluster, a2: &[&'static str], a3: impl std::ops::Fn(&str) -> bool) -> std::vec::Vec<causet::sim::Window> { causet::sim::dense(a0, a1, a2, a3) } }
use causet::sim::faults as _;
use causet::sim::faults::ALL as _;
pin! { fn f() { let _ = &causet::sim::faults::ALL; } }
use causet::sim::faults::Fault as _;
pin! { fn f(x: &causet::sim::faults::Fault) { if let causet::sim::faults::Fault { entry: a0, knob: a1, plan: a2, hold: a3, begin: a4, end: a5, } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::sim::faults::FaultKnob) = a1; let _: &(fn(&mut causet::sim::FaultPlan<'_>)) = a2; let _: &(fn(causet::sim::WindowId, &causet::sim::Window, &mut causet::sim::Conditions)) = a3; let _: &(fn(&causet::sim::Window) -> std::vec::Vec<causet::sim::Act>) = a4; let _: &(fn(&causet::sim::Window) -> std::vec::Vec<causet::sim::Act>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::faults::Fault>(); } }
pin! { fn f() { let _ = &<causet::sim::faults::Fault>::INERT; } }
use causet::sim::faults::FaultKnob as _;
pin! { fn f(x: &causet::sim::faults::FaultKnob) { if let causet::sim::faults::FaultKnob { meaning: a0, default: a1, range: a2, } = x { let _: &(&'static str) = a0; let _: &(f64) = a1; let _: &((f64, f64)) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::sim::faults::FaultKnob>(); } }
use causet::sim::faults::by_id as _;
pin! { fn f(a0: &str) -> std::option::Option<&'static causet::sim::faults::Fault> { causet::sim::faults::by_id(a0) } }
use causet::sim::record as _;
use causet::sim::record::About as _;
use causet::sim::record::EventId as _;
use causet::sim::record::EventKind as _;
use causet::sim::record::EventRow as _;
use causet::sim::record::Lane as _;
use causet::sim::record::Recorder as _;
use causet::sim::record::Recording as _;
use causet::sim::record::SpanKind as _;
use causet::sim::record::SpanRow as _;
use causet::sim::simulate as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &causet::sim::SimConfig) -> causet::sim::Run { causet::sim::simulate(a0, a1) } }
use causet::sim::vary as _;
pin! { fn f(a0: &(dyn causet::node::System), a1: &causet::sim::SimConfig, a2: &causet::sim::Variation<'_>) -> (causet::sim::Run, causet::sim::Tape) { causet::sim::vary(a0, a1, a2) } }
use causet::statistics as _;
use causet::statistics::Histogram as _;
pin! { fn f(x: &causet::statistics::Histogram) { if let causet::statistics::Histogram { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::statistics::Histogram>(); } }
pin! { fn f(a0: impl std::iter::ExactSizeIterator<Item = (u64, u64)>) -> causet::statistics::Histogram { <causet::statistics::Histogram>::of(a0) } }
pin! { fn f(a0: &mut causet::statistics::Histogram, a1: u64, a2: u64) { <causet::statistics::Histogram>::add(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::statistics::Histogram, a1: &causet::statistics::Histogram) { <causet::statistics::Histogram>::merge(a0, a1); } }
pin! { fn f(a0: &causet::statistics::Histogram, a1: u64) { let _: causet::statistics::Histogram = <causet::statistics::Histogram>::at_least(a0, a1); } }
pin! { fn f(a0: &causet::statistics::Histogram) { let _: u64 = <causet::statistics::Histogram>::count(a0); } }
pin! { fn f(a0: &causet::statistics::Histogram) { let _: f64 = <causet::statistics::Histogram>::part_share(a0); } }
pin! { fn f(a0: &causet::statistics::Histogram, a1: f64) { let _: std::option::Option<u64> = <causet::statistics::Histogram>::quantile(a0, a1); } }
use causet::statistics::collected as _;
pin! { fn f<K: std::marker::Copy + std::cmp::Eq + std::hash::Hash, T, C: std::default::Default>(a0: impl std::iter::Iterator<Item = (K, T)>, a1: impl std::ops::FnMut(&mut C, T)) -> std::vec::Vec<(K, C)> { causet::statistics::collected::<K, T, C>(a0, a1) } }
use causet::statistics::covered as _;
pin! { fn f(a0: &mut [(u64, u64)]) -> u64 { causet::statistics::covered(a0) } }
use causet::statistics::dominance as _;
pin! { fn f(a0: &[u64], a1: &[u64]) -> f64 { causet::statistics::dominance(a0, a1) } }
use causet::statistics::grouped as _;
pin! { fn f<K: std::marker::Copy + std::cmp::Eq + std::hash::Hash, T>(a0: impl std::iter::Iterator<Item = (K, T)>) -> std::vec::Vec<(K, std::vec::Vec<T>)> { causet::statistics::grouped::<K, T>(a0) } }
use causet::statistics::mixed as _;
pin! { fn f(a0: u64) -> u64 { causet::statistics::mixed(a0) } }
use causet::statistics::nearest_rank as _;
pin! { fn f(a0: f64, a1: u64) -> u64 { causet::statistics::nearest_rank(a0, a1) } }
use causet::statistics::quantile as _;
pin! { fn f(a0: &[u64], a1: f64) -> std::option::Option<u64> { causet::statistics::quantile(a0, a1) } }
use causet::statistics::quantiles as _;
pin! { fn f<const N: usize>(a0: &mut [u64], a1: [f64; N]) -> [u64; N] { causet::statistics::quantiles::<N>(a0, a1) } }
use causet::statistics::sorted as _;
pin! { fn f<T: std::cmp::Ord>(a0: impl std::iter::Iterator<Item = T>) -> std::vec::Vec<T> { causet::statistics::sorted::<T>(a0) } }
use causet::statistics::two_sided as _;
pin! { fn f(a0: f64) -> f64 { causet::statistics::two_sided(a0) } }
use causet::store as _;
use causet::store::Any as _;
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Empty { } = x { } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Str { 0: a0, } = x { let _: &(causet::store::Sym) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Bool { 0: a0, } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Int { 0: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Double { 0: a0, } = x { let _: &(f64) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Bytes { 0: a0, } = x { let _: &(causet::store::BytesId) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::List { 0: a0, } = x { let _: &(causet::store::Rows) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Map { 0: a0, } = x { let _: &(causet::store::Rows) = a0; } } }
pin! { fn f(x: &causet::store::Any) { match x { causet::store::Any::Empty { .. } | causet::store::Any::Str { .. } | causet::store::Any::Bool { .. } | causet::store::Any::Int { .. } | causet::store::Any::Double { .. } | causet::store::Any::Bytes { .. } | causet::store::Any::List { .. } | causet::store::Any::Map { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::convert::From<causet::store::Packed> + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Any>(); } }
use causet::store::Attribute as _;
use causet::store::Attributes as _;
pin! { fn f(x: &causet::store::Attributes) { if let causet::store::Attributes { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Attributes>(); } }
pin! { fn f(a0: &causet::store::Attributes, a1: causet::store::Rows) { <causet::store::Attributes>::pairs(a0, a1); } }
pin! { fn f(a0: &causet::store::Attributes, a1: causet::store::Rows, a2: causet::store::Sym) { let _: std::option::Option<causet::store::Any> = <causet::store::Attributes>::find(a0, a1, a2); } }
pin! { fn f(a0: &causet::store::Attributes) { <causet::store::Attributes>::keys(a0); } }
pin! { fn f(a0: &causet::store::Attributes, a1: causet::store::BytesId) { let _: &[u8] = <causet::store::Attributes>::bytes(a0, a1); } }
pin! { fn f(a0: &causet::store::Attributes, a1: causet::store::Rows, a2: causet::store::Rows) { let _: bool = <causet::store::Attributes>::same(a0, a1, a2); } }
use causet::store::BytesId as _;
pin! { fn f(x: &causet::store::BytesId) { if let causet::store::BytesId { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::BytesId>(); } }
use causet::store::Drawing as _;
pin! { fn f(x: &causet::store::Drawing) { if let causet::store::Drawing { lanes: a0, vertices: a1, edges: a2, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::option::Option<(u32, std::string::String)>>) = a1; let _: &(std::vec::Vec<causet::store::DrawnEdge>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Drawing>(); } }
use causet::store::DrawnEdge as _;
pin! { fn f(x: &causet::store::DrawnEdge) { if let causet::store::DrawnEdge { from: a0, to: a1, kind: a2, certain: a3, } = x { let _: &(u32) = a0; let _: &(u32) = a1; let _: &(&'static str) = a2; let _: &(bool) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::DrawnEdge>(); } }
use causet::store::Event as _;
pin! { fn f(x: &causet::store::Event) { if let causet::store::Event { time: a0, name: a1, attributes: a2, dropped_attributes: a3, } = x { let _: &(u64) = a0; let _: &(causet::store::Sym) = a1; let _: &(causet::store::Rows) = a2; let _: &(u32) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Event>(); } }
use causet::store::EventName as _;
pin! { fn f<'a>(x: &causet::store::EventName<'a>) { if let causet::store::EventName::Number { 0: a0, } = x { let _: &(i64) = a0; } } }
pin! { fn f<'a>(x: &causet::store::EventName<'a>) { if let causet::store::EventName::Text { 0: a0, } = x { let _: &(&'a str) = a0; } } }
pin! { fn f<'a>(x: &causet::store::EventName<'a>) { match x { causet::store::EventName::Number { .. } | causet::store::EventName::Text { .. } => {} } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::EventName<'a>>(); } }
use causet::store::FlameStacks as _;
pin! { fn f(x: &causet::store::FlameStacks) { if let causet::store::FlameStacks { name: a0, stacks: a1, } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(std::vec::Vec<u32>, u64)>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::FlameStacks>(); } }
use causet::store::Flames as _;
pin! { fn f(x: &causet::store::Flames) { if let causet::store::Flames { frames: a0, profiles: a1, } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<causet::store::FlameStacks>) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Flames>(); } }
use causet::store::Kind as _;
use causet::store::Link as _;
use causet::store::Lists as _;
pin! { fn f<T>(x: &causet::store::Lists<T>) { if let causet::store::Lists { .. } = x { } } }
pin! { fn f<T: std::marker::Copy>(a0: usize, a1: impl std::iter::Iterator<Item = (u32, T)> + std::clone::Clone) -> causet::store::Lists<T> { <causet::store::Lists<T>>::new(a0, a1) } }
pin! { fn f<T: std::marker::Copy>(a0: &causet::store::Lists<T>) { let _: usize = <causet::store::Lists<T>>::len(a0); } }
pin! { fn f<T: std::marker::Copy>(a0: &causet::store::Lists<T>) { let _: bool = <causet::store::Lists<T>>::is_empty(a0); } }
pin! { fn f<T: std::marker::Copy>(a0: &causet::store::Lists<T>, a1: u32) { let _: &[T] = <causet::store::Lists<T>>::of(a0, a1); } }
pin! { fn f<T: std::marker::Copy>(a0: &causet::store::Lists<T>) { <causet::store::Lists<T>>::iter(a0); } }
pin! { fn f<T: std::marker::Copy>(a0: &causet::store::Lists<T>) { let _: &[T] = <causet::store::Lists<T>>::items(a0); } }
use causet::store::NewEvent as _;
use causet::store::NewLink as _;
use causet::store::NewResource as _;
use causet::store::NewScope as _;
use causet::store::NewSpan as _;
pin! { fn f(x: &causet::store::NewSpan) { if let causet::store::NewSpan { trace_id: a0, id: a1, parent: a2, trace_state: a3, flags: a4, name: a5, kind: a6, start: a7, end: a8, attributes: a9, status_code: a10, status_message: a11, dropped: a12, resource: a13, scope: a14, position: a15, } = x { let _: &(u128) = a0; let _: &(causet::store::SpanId) = a1; let _: &(causet::store::SpanId) = a2; let _: &(causet::store::Sym) = a3; let _: &(u32) = a4; let _: &(causet::store::Sym) = a5; let _: &(i32) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(causet::store::Rows) = a9; let _: &(i32) = a10; let _: &(causet::store::Sym) = a11; let _: &([u32; 3]) = a12; let _: &(causet::store::ResourceId) = a13; let _: &(causet::store::ScopeId) = a14; let _: &(causet::store::ReadPosition) = a15; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::NewSpan>(); } }
use causet::store::OUTLINE_RULES as _;
pin! { fn f() { let _ = &causet::store::OUTLINE_RULES; } }
use causet::store::OmittedLogs as _;
pin! { fn f(x: &causet::store::OmittedLogs) { if let causet::store::OmittedLogs { unrelated: a0, malformed: a1, duplicates: a2, above_limits: a3, } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy>() {} has::<causet::store::OmittedLogs>(); } }
use causet::store::OrderedEvent as _;
pin! { fn f<'a>(x: &causet::store::OrderedEvent<'a>) { if let causet::store::OrderedEvent { name: a0, text: a1, node: a2, incarnation: a3, seq: a4, vector: a5, lamport: a6, complete: a7, } = x { let _: &(causet::store::EventName<'a>) = a0; let _: &(std::string::String) = a1; let _: &(&'a str) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<(&'a str, u64)>) = a5; let _: &(u64) = a6; let _: &(bool) = a7; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::OrderedEvent<'a>>(); } }
use causet::store::Outlet as _;
pin! { fn f(x: &causet::store::Outlet) { if let causet::store::Outlet { pieces: a0, spans: a1, } = x { let _: &(std::sync::mpsc::SyncSender<causet::store::SpanStore>) = a0; let _: &(usize) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug>() {} has::<causet::store::Outlet>(); } }
use causet::store::OutlineBuilder as _;
pin! { fn f(x: &causet::store::OutlineBuilder) { if let causet::store::OutlineBuilder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default>() {} has::<causet::store::OutlineBuilder>(); } }
use causet::store::Packed as _;
pin! { fn f(x: &causet::store::Packed) { if let causet::store::Packed { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::convert::From<causet::store::Any> + std::fmt::Debug + std::marker::Copy>() {} has::<causet::store::Packed>(); } }
use causet::store::Pair as _;
use causet::store::Part as _;
pin! { fn f(x: &causet::store::Part) { if let causet::store::Part { attribute: a0, length: a1, head: a2, } = x { let _: &((causet::store::Sym, causet::store::Packed)) = a0; let _: &(usize) = a1; let _: &([usize; 2]) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy>() {} has::<causet::store::Part>(); } }
use causet::store::PositionUnit as _;
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Line { } = x { } } }
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Byte { } = x { } } }
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Row { } = x { } } }
pin! { fn f(x: &causet::store::PositionUnit) { match x { causet::store::PositionUnit::Line { .. } | causet::store::PositionUnit::Byte { .. } | causet::store::PositionUnit::Row { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::PositionUnit>(); } }
use causet::store::Progress as _;
pin! { fn f(x: &causet::store::Progress) { if let causet::store::Progress { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized>() {} has::<causet::store::Progress>(); } }
use causet::store::ReadPosition as _;
pin! { fn f(x: &causet::store::ReadPosition) { if let causet::store::ReadPosition { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::ReadPosition>(); } }
pin! { fn f(a0: causet::store::PositionUnit, a1: u64) -> causet::store::ReadPosition { <causet::store::ReadPosition>::new(a0, a1) } }
pin! { fn f(a0: causet::store::ReadPosition) { let _: u64 = <causet::store::ReadPosition>::to_bits(a0); } }
pin! { fn f(a0: u64) -> causet::store::ReadPosition { <causet::store::ReadPosition>::from_bits(a0) } }
pin! { fn f(a0: causet::store::ReadPosition) { let _: std::option::Option<(causet::store::PositionUnit, u64)> = <causet::store::ReadPosition>::get(a0); } }
pin! { fn f(a0: causet::store::ReadPosition) { let _: std::option::Option<usize> = <causet::store::ReadPosition>::input(a0); } }
pin! { fn f(a0: causet::store::ReadPosition, a1: usize) { let _: causet::store::ReadPosition = <causet::store::ReadPosition>::in_input(a0, a1); } }
use causet::store::Resource as _;
pin! { fn f(x: &causet::store::Resource) { if let causet::store::Resource { attributes: a0, dropped_attributes: a1, schema_url: a2, entities: a3, service: a4, instance: a5, host: a6, } = x { let _: &(causet::store::Rows) = a0; let _: &(u32) = a1; let _: &(causet::store::Sym) = a2; let _: &(causet::store::Rows) = a3; let _: &(causet::store::Sym) = a4; let _: &(causet::store::Sym) = a5; let _: &(causet::store::Sym) = a6; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Resource>(); } }
pin! { fn f(a0: &causet::store::Resource) { let _: (causet::store::Sym, causet::store::Sym) = <causet::store::Resource>::process(a0); } }
use causet::store::ResourceId as _;
pin! { fn f(x: &causet::store::ResourceId) { if let causet::store::ResourceId { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::ResourceId>(); } }
pin! { fn f(a0: causet::store::ResourceId) { let _: usize = <causet::store::ResourceId>::index(a0); } }
use causet::store::Rows as _;
pin! { fn f(x: &causet::store::Rows) { if let causet::store::Rows { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Rows>(); } }
pin! { fn f(a0: causet::store::Rows) { let _: bool = <causet::store::Rows>::is_empty(a0); } }
use causet::store::Scope as _;
pin! { fn f(x: &causet::store::Scope) { if let causet::store::Scope { name: a0, version: a1, attributes: a2, dropped_attributes: a3, schema_url: a4, } = x { let _: &(causet::store::Sym) = a0; let _: &(causet::store::Sym) = a1; let _: &(causet::store::Rows) = a2; let _: &(u32) = a3; let _: &(causet::store::Sym) = a4; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Scope>(); } }
use causet::store::ScopeId as _;
pin! { fn f(x: &causet::store::ScopeId) { if let causet::store::ScopeId { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::ScopeId>(); } }
pin! { fn f(a0: causet::store::ScopeId) { let _: usize = <causet::store::ScopeId>::index(a0); } }
use causet::store::Slice as _;
pin! { fn f(x: &causet::store::Slice) { if let causet::store::Slice { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::default::Default>() {} has::<causet::store::Slice>(); } }
use causet::store::Slicer as _;
pin! { fn f<'a>(x: &causet::store::Slicer<'a>) { if let causet::store::Slicer { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized>() {} has::<causet::store::Slicer<'a>>(); } }
use causet::store::SpanId as _;
use causet::store::SpanKind as _;
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Unspecified { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Internal { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Server { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Client { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Producer { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Consumer { } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { match x { causet::store::SpanKind::Unspecified { .. } | causet::store::SpanKind::Internal { .. } | causet::store::SpanKind::Server { .. } | causet::store::SpanKind::Client { .. } | causet::store::SpanKind::Producer { .. } | causet::store::SpanKind::Consumer { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::SpanKind>(); } }
pin! { fn f() { let _ = &<causet::store::SpanKind>::ALL; } }
pin! { fn f(a0: causet::store::SpanKind) { let _: &'static str = <causet::store::SpanKind>::id(a0); } }
use causet::store::SpanLink as _;
pin! { fn f(x: &causet::store::SpanLink) { if let causet::store::SpanLink { trace_id: a0, span_id: a1, trace_state: a2, attributes: a3, dropped_attributes: a4, flags: a5, } = x { let _: &(u128) = a0; let _: &(causet::store::SpanId) = a1; let _: &(causet::store::Sym) = a2; let _: &(causet::store::Rows) = a3; let _: &(u32) = a4; let _: &(u32) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::SpanLink>(); } }
use causet::store::SpanLog as _;
pin! { fn f(x: &causet::store::SpanLog) { if let causet::store::SpanLog { trace_id: a0, span_id: a1, time: a2, .. } = x { let _: &(u128) = a0; let _: &(causet::store::SpanId) = a1; let _: &(u64) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug>() {} has::<causet::store::SpanLog>(); } }
use causet::store::SpanLogs as _;
pin! { fn f(x: &causet::store::SpanLogs) { if let causet::store::SpanLogs { omitted: a4, first_malformed: a5, .. } = x { let _: &(causet::store::OmittedLogs) = a4; let _: &(std::option::Option<(usize, std::string::String)>) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug>() {} has::<causet::store::SpanLogs>(); } }
use causet::store::SpanRef as _;
use causet::store::SpanStore as _;
pin! { fn f(x: &causet::store::SpanStore) { if let causet::store::SpanStore { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::SpanStore>(); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &[bool]) { let _: causet::store::SpanStore = <causet::store::SpanStore>::compact(a0, a1); } }
pin! { fn f(a0: causet::store::SpanStore) { let _: (causet::store::SpanStore, std::vec::Vec<u64>) = <causet::store::SpanStore>::distinct(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &[bool]) { let _: causet::store::SpanStore = <causet::store::SpanStore>::select(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: usize = <causet::store::SpanStore>::len(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: bool = <causet::store::SpanStore>::is_empty(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: usize = <causet::store::SpanStore>::size(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: usize) { let _: causet::store::StoredSpan<'_> = <causet::store::SpanStore>::span(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) { <causet::store::SpanStore>::iter(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &str) { let _: std::option::Option<causet::store::Sym> = <causet::store::SpanStore>::key(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &str) { let _: std::option::Option<causet::store::Sym> = <causet::store::SpanStore>::event_name(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: bool = <causet::store::SpanStore>::has_links(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &causet::store::Strings = <causet::store::SpanStore>::strings(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: causet::store::Sym) { let _: &str = <causet::store::SpanStore>::text(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: causet::store::Sym) { let _: std::result::Result<causet::trace_context::TraceState, causet::trace_context::MalformedHeader> = <causet::store::SpanStore>::read_trace_state(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &causet::store::Attributes = <causet::store::SpanStore>::attributes(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: causet::store::Any) { let _: std::option::Option<i64> = <causet::store::SpanStore>::integer(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &[u128] = <causet::store::SpanStore>::traces(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &[causet::store::Resource] = <causet::store::SpanStore>::resources(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &[causet::store::Scope] = <causet::store::SpanStore>::scopes(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: std::vec::Vec<std::option::Option<u64>> = <causet::store::SpanStore>::trace_starts(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: causet::store::Lists<u32> = <causet::store::SpanStore>::spans_by_trace(a0); } }
pin! { fn f(a0: &causet::store::SpanStore) { let _: &[std::string::String] = <causet::store::SpanStore>::inputs(a0); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: causet::store::ReadPosition) { let _: std::option::Option<(&str, causet::store::PositionUnit, u64)> = <causet::store::SpanStore>::place(a0, a1); } }
pin! { fn f(a0: &causet::store::SpanStore, a1: causet::store::StoredSpan<'_>) { let _: std::option::Option<causet::store::Sym> = <causet::store::SpanStore>::url_server(a0, a1); } }
use causet::store::StatusCode as _;
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Unset { } = x { } } }
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Ok { } = x { } } }
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Error { } = x { } } }
pin! { fn f(x: &causet::store::StatusCode) { match x { causet::store::StatusCode::Unset { .. } | causet::store::StatusCode::Ok { .. } | causet::store::StatusCode::Error { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::StatusCode>(); } }
pin! { fn f() { let _ = &<causet::store::StatusCode>::ALL; } }
pin! { fn f(a0: causet::store::StatusCode) { let _: &'static str = <causet::store::StatusCode>::id(a0); } }
use causet::store::StoreBuilder as _;
pin! { fn f(x: &causet::store::StoreBuilder) { if let causet::store::StoreBuilder { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::StoreBuilder>(); } }
pin! { fn f() -> causet::store::StoreBuilder { <causet::store::StoreBuilder>::new() } }
pin! { fn f(a0: &causet::store::StoreBuilder) { let _: &causet::store::SpanStore = <causet::store::StoreBuilder>::store(a0); } }
pin! { fn f(a0: causet::store::StoreBuilder) { let _: causet::store::SpanStore = <causet::store::StoreBuilder>::finish(a0); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &str) { <causet::store::StoreBuilder>::begin_input(a0, a1); } }
pin! { fn f(a0: &causet::store::StoreBuilder) { let _: usize = <causet::store::StoreBuilder>::len(a0); } }
pin! { fn f(a0: &causet::store::StoreBuilder) { let _: bool = <causet::store::StoreBuilder>::is_empty(a0); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &str) { let _: causet::store::Sym = <causet::store::StoreBuilder>::string(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &[u8]) { let _: std::option::Option<causet::store::Sym> = <causet::store::StoreBuilder>::string_from_utf8(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &[u8]) { let _: causet::store::Any = <causet::store::StoreBuilder>::bytes(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &[causet::store::Attribute]) { let _: causet::store::Rows = <causet::store::StoreBuilder>::rows(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: [causet::store::Sym; 2], a2: [std::vec::Vec<causet::store::Sym>; 2]) { let _: causet::store::Attribute = <causet::store::StoreBuilder>::entity(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &[(&str, &str)]) { let _: causet::store::ResourceId = <causet::store::StoreBuilder>::resource_of(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: causet::store::NewResource) { let _: causet::store::ResourceId = <causet::store::StoreBuilder>::resource(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: causet::store::NewScope) { let _: causet::store::ScopeId = <causet::store::StoreBuilder>::scope(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: causet::store::NewEvent) { <causet::store::StoreBuilder>::event(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: causet::store::NewLink) { <causet::store::StoreBuilder>::link(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: causet::store::NewSpan) { <causet::store::StoreBuilder>::span(a0, a1); } }
pin! { fn f(a0: &causet::store::StoreBuilder) { let _: causet::store::StoreMark = <causet::store::StoreBuilder>::mark(a0); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &causet::store::StoreMark) { <causet::store::StoreBuilder>::reset(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: usize, a2: causet::store::SpanId, a3: causet::store::SpanId) { <causet::store::StoreBuilder>::set_ids(a0, a1, a2, a3); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: std::ops::Range<usize>, a2: causet::store::ResourceId) { <causet::store::StoreBuilder>::set_resource(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: std::ops::Range<usize>, a2: causet::store::ReadPosition) { <causet::store::StoreBuilder>::set_position(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: std::ops::Range<usize>, a2: causet::store::ScopeId) { <causet::store::StoreBuilder>::set_scope(a0, a1, a2); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &causet::store::StoreBuilder) { <causet::store::StoreBuilder>::append(a0, a1); } }
pin! { fn f(a0: &mut causet::store::StoreBuilder, a1: &causet::store::SpanStore) { <causet::store::StoreBuilder>::append_store(a0, a1); } }
use causet::store::StoreMark as _;
pin! { fn f(x: &causet::store::StoreMark) { if let causet::store::StoreMark { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::StoreMark>(); } }
use causet::store::StoredSpan as _;
pin! { fn f<'a>(x: &causet::store::StoredSpan<'a>) { if let causet::store::StoredSpan { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::StoredSpan<'a>>(); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: usize = <causet::store::StoredSpan<'a>>::index(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: usize = <causet::store::StoredSpan<'a>>::trace(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::ReadPosition = <causet::store::StoredSpan<'a>>::position(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: u128 = <causet::store::StoredSpan<'a>>::trace_id(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::SpanId = <causet::store::StoredSpan<'a>>::id(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::SpanId = <causet::store::StoredSpan<'a>>::parent(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::Sym = <causet::store::StoredSpan<'a>>::trace_state(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: u32 = <causet::store::StoredSpan<'a>>::flags(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::Sym = <causet::store::StoredSpan<'a>>::name(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: &'a str = <causet::store::StoredSpan<'a>>::name_text(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::SpanKind = <causet::store::StoredSpan<'a>>::kind(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: i32 = <causet::store::StoredSpan<'a>>::kind_number(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: u64 = <causet::store::StoredSpan<'a>>::start(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: u64 = <causet::store::StoredSpan<'a>>::end(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: bool = <causet::store::StoredSpan<'a>>::is_timed(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: u64 = <causet::store::StoredSpan<'a>>::duration(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::Rows = <causet::store::StoredSpan<'a>>::attributes(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>, a1: causet::store::Sym) { let _: std::option::Option<causet::store::Any> = <causet::store::StoredSpan<'a>>::attribute(a0, a1); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::StatusCode = <causet::store::StoredSpan<'a>>::status(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: i32 = <causet::store::StoredSpan<'a>>::status_number(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::Sym = <causet::store::StoredSpan<'a>>::status_message(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::ResourceId = <causet::store::StoredSpan<'a>>::resource_id(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: &'a causet::store::Resource = <causet::store::StoredSpan<'a>>::resource(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: (causet::store::Sym, causet::store::Sym) = <causet::store::StoredSpan<'a>>::process(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::ScopeId = <causet::store::StoredSpan<'a>>::scope_id(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: &'a causet::store::Scope = <causet::store::StoredSpan<'a>>::scope(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: causet::store::Sym = <causet::store::StoredSpan<'a>>::service(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: &'a str = <causet::store::StoredSpan<'a>>::service_text(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { let _: [u32; 3] = <causet::store::StoredSpan<'a>>::dropped(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { <causet::store::StoredSpan<'a>>::events(a0); } }
pin! { fn f<'a>(a0: causet::store::StoredSpan<'a>) { <causet::store::StoredSpan<'a>>::links(a0); } }
use causet::store::Strings as _;
pin! { fn f(x: &causet::store::Strings) { if let causet::store::Strings { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Strings>(); } }
pin! { fn f(a0: &causet::store::Strings, a1: causet::store::Sym) { let _: &str = <causet::store::Strings>::get(a0, a1); } }
pin! { fn f(a0: &causet::store::Strings) { let _: usize = <causet::store::Strings>::len(a0); } }
pin! { fn f(a0: &causet::store::Strings) { let _: bool = <causet::store::Strings>::is_empty(a0); } }
pin! { fn f(a0: &causet::store::Strings) { <causet::store::Strings>::iter(a0); } }
pin! { fn f(a0: &causet::store::Strings, a1: &str) { let _: std::option::Option<causet::store::Sym> = <causet::store::Strings>::find(a0, a1); } }
use causet::store::Sym as _;
pin! { fn f(x: &causet::store::Sym) { if let causet::store::Sym { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Sym>(); } }
pin! { fn f() { let _ = &<causet::store::Sym>::EMPTY; } }
pin! { fn f(a0: causet::store::Sym) { let _: usize = <causet::store::Sym>::index(a0); } }
use causet::store::Synopsis as _;
pin! { fn f(x: &causet::store::Synopsis) { if let causet::store::Synopsis { latest: a0, names: a1, keys: a2, } = x { let _: &(u64) = a0; let _: &(std::collections::BTreeSet<std::string::String>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug>() {} has::<causet::store::Synopsis>(); } }
use causet::store::attribute_keys as _;
use causet::store::frames as _;
use causet::store::frames::Column as _;
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::U32 { 0: a0, } = x { let _: &(std::vec::Vec<u32>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::U64 { 0: a0, } = x { let _: &(std::vec::Vec<u64>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::I32 { 0: a0, } = x { let _: &(std::vec::Vec<i32>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::Text { 0: a0, } = x { let _: &(std::vec::Vec<std::option::Option<std::borrow::Cow<'a, str>>>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { match x { causet::store::frames::Column::U32 { .. } | causet::store::frames::Column::U64 { .. } | causet::store::frames::Column::I32 { .. } | causet::store::frames::Column::Text { .. } => {} } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::frames::Column<'a>>(); } }
use causet::store::frames::ColumnTable as _;
use causet::store::frames::PagedColumn as _;
pin! { fn f(x: &causet::store::frames::PagedColumn) { if let causet::store::frames::PagedColumn { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized>() {} has::<causet::store::frames::PagedColumn>(); } }
use causet::store::frames::Table as _;
use causet::store::frames::guarded as _;
pin! { fn f<T, E: std::string::ToString>(a0: impl std::ops::FnOnce() -> std::result::Result<T, E>) -> std::result::Result<T, std::string::String> { causet::store::frames::guarded::<T, E>(a0) } }
use causet::store::frames::has_columns as _;
pin! { fn f(a0: &[u8], a1: &causet::store::frames::ColumnTable<'_>) -> bool { causet::store::frames::has_columns(a0, a1) } }
use causet::store::frames::is_caught as _;
pin! { fn f(a0: &str) -> bool { causet::store::frames::is_caught(a0) } }
use causet::store::frames::limit_threads as _;
pin! { fn f(a0: u16) { unsafe { causet::store::frames::limit_threads(a0) } } }
use causet::store::frames::read_parquet as _;
pin! { fn f(a0: &[u8], a1: &causet::store::frames::ColumnTable<'_>, a2: usize, a3: impl std::ops::FnMut(usize, std::result::Result<causet::store::frames::ColumnTable<'_>, std::string::String>)) -> std::result::Result<(), std::string::String> { causet::store::frames::read_parquet(a0, a1, a2, a3) } }
use causet::store::frames::write_parquet as _;
pin! { fn f(a0: impl std::iter::Iterator<Item = causet::store::frames::ColumnTable<'static>>, a1: &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()> { causet::store::frames::write_parquet(a0, a1) } }
use causet::store::frames::write_parquet_with as _;
pin! { fn f<'a>(a0: impl std::iter::Iterator<Item = causet::store::frames::ColumnTable<'a>>, a1: &[(std::string::String, std::string::String)], a2: &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()> { causet::store::frames::write_parquet_with(a0, a1, a2) } }
use causet::store::repair as _;
use causet::store::trace_key as _;
pin! { fn f(a0: u128) -> u64 { causet::store::trace_key(a0) } }
use causet::trace_context as _;
use causet::trace_context::Flags as _;
pin! { fn f(x: &causet::trace_context::Flags) { if let causet::trace_context::Flags { 0: a0, } = x { let _: &(u8) = a0; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::trace_context::Flags>(); } }
pin! { fn f() { let _ = &<causet::trace_context::Flags>::SAMPLED; } }
pin! { fn f() { let _ = &<causet::trace_context::Flags>::RANDOM; } }
pin! { fn f(a0: causet::trace_context::Flags, a1: causet::trace_context::Flags) { let _: bool = <causet::trace_context::Flags>::contains(a0, a1); } }
use causet::trace_context::KeyRules as _;
pin! { fn f(x: &causet::trace_context::KeyRules) { if let causet::trace_context::KeyRules::One { } = x { } } }
pin! { fn f(x: &causet::trace_context::KeyRules) { if let causet::trace_context::KeyRules::Two { } = x { } } }
pin! { fn f(x: &causet::trace_context::KeyRules) { match x { causet::trace_context::KeyRules::One { .. } | causet::trace_context::KeyRules::Two { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::trace_context::KeyRules>(); } }
use causet::trace_context::Level as _;
use causet::trace_context::MOST_MEMBERS as _;
pin! { fn f() { let _ = &causet::trace_context::MOST_MEMBERS; } }
use causet::trace_context::Malformed as _;
use causet::trace_context::MalformedHeader as _;
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Form { 0: a0, } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Version { } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Zero { } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Key { 0: a0, } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Value { 0: a0, } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Duplicate { 0: a0, } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Members { } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { match x { causet::trace_context::MalformedHeader::Form { .. } | causet::trace_context::MalformedHeader::Version { .. } | causet::trace_context::MalformedHeader::Zero { .. } | causet::trace_context::MalformedHeader::Key { .. } | causet::trace_context::MalformedHeader::Value { .. } | causet::trace_context::MalformedHeader::Duplicate { .. } | causet::trace_context::MalformedHeader::Members { .. } => {} } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::trace_context::MalformedHeader>(); } }
use causet::trace_context::PASSED_ON as _;
pin! { fn f() { let _ = &causet::trace_context::PASSED_ON; } }
use causet::trace_context::TRACEPARENT as _;
pin! { fn f() { let _ = &causet::trace_context::TRACEPARENT; } }
use causet::trace_context::TraceParent as _;
pin! { fn f(x: &causet::trace_context::TraceParent) { if let causet::trace_context::TraceParent { trace_id: a0, parent_id: a1, flags: a2, } = x { let _: &(u128) = a0; let _: &(u64) = a1; let _: &(causet::trace_context::Flags) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::trace_context::TraceParent>(); } }
pin! { fn f(a0: &str) -> std::result::Result<causet::trace_context::TraceParent, causet::trace_context::MalformedHeader> { <causet::trace_context::TraceParent>::parse(a0) } }
pin! { fn f(a0: &causet::trace_context::TraceParent) { let _: [u8; 55] = <causet::trace_context::TraceParent>::format(a0); } }
use causet::trace_context::TraceState as _;
pin! { fn f(x: &causet::trace_context::TraceState) { if let causet::trace_context::TraceState { .. } = x { } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::trace_context::TraceState>(); } }
pin! { fn f<'a>(a0: impl std::iter::IntoIterator<Item = &'a str>, a1: causet::trace_context::KeyRules) -> std::result::Result<causet::trace_context::TraceState, causet::trace_context::MalformedHeader> { <causet::trace_context::TraceState>::parse(a0, a1) } }
pin! { fn f(a0: &causet::trace_context::TraceState, a1: &str) { let _: std::option::Option<&str> = <causet::trace_context::TraceState>::get(a0, a1); } }
pin! { fn f(a0: &causet::trace_context::TraceState) { <causet::trace_context::TraceState>::members(a0); } }
pin! { fn f(a0: &mut causet::trace_context::TraceState, a1: &str, a2: &str) { let _: bool = <causet::trace_context::TraceState>::set(a0, a1, a2); } }
pin! { fn f(a0: &causet::trace_context::TraceState, a1: usize) { let _: std::string::String = <causet::trace_context::TraceState>::format(a0, a1); } }
use causet::trace_context::not_zero as _;
pin! { fn f<const BYTES: usize>(a0: [u8; BYTES]) -> std::result::Result<[u8; BYTES], causet::trace_context::MalformedHeader> { causet::trace_context::not_zero::<BYTES>(a0) } }
use causet::trace_context::read_headers as _;
pin! { fn f(a0: &[(&str, &str)], a1: causet::trace_context::KeyRules) -> std::option::Option<(causet::trace_context::TraceParent, causet::trace_context::TraceState)> { causet::trace_context::read_headers(a0, a1) } }
use causet::units as _;
use causet::units::ClockDifference as _;
pin! { fn f(x: &causet::units::ClockDifference) { if let causet::units::ClockDifference { general: a1, processes: a2, .. } = x { let _: &(std::time::Duration) = a1; let _: &(std::vec::Vec<(std::string::String, std::time::Duration)>) = a2; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::TryFrom<std::string::String> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::units::ClockDifference>(); } }
use causet::units::Duration as _;
pin! { fn f(x: &causet::units::Duration) { if let causet::units::Duration { value: a1, .. } = x { let _: &(std::time::Duration) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::TryFrom<std::string::String> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::units::Duration>(); } }
use causet::units::Size as _;
pin! { fn f(x: &causet::units::Size) { if let causet::units::Size { bytes: a1, .. } = x { let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::TryFrom<std::string::String> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::units::Size>(); } }
use causet::units::duration as _;
pin! { fn f(a0: &str) -> std::result::Result<std::time::Duration, std::string::String> { causet::units::duration(a0) } }
use causet::units::seconds_in as _;
pin! { fn f(a0: &str) -> std::option::Option<f64> { causet::units::seconds_in(a0) } }
use causet::units::show_size as _;
pin! { fn f(a0: u64) -> std::string::String { causet::units::show_size(a0) } }
use causet::units::size as _;
pin! { fn f(a0: &str) -> std::result::Result<u64, std::string::String> { causet::units::size(a0) } }
use causet::why as _;
use causet::why::CheckedAs as _;
pin! { fn f<'a>(x: &causet::why::CheckedAs<'a>) { if let causet::why::CheckedAs { query: a0, begins_late: a1, has_other_order: a2, .. } = x { let _: &(causet_checkers::Query<'a>) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin>() {} has::<causet::why::CheckedAs<'a>>(); } }
pin! { fn f<'a>() -> causet::why::CheckedAs<'a> { <causet::why::CheckedAs<'a>>::from_known_start() } }
pin! { fn f<'a>(a0: &causet::why::CheckedAs<'a>, a1: &'a causet::outcome::CheckResult) { let _: causet::why::CheckedAs<'a> = <causet::why::CheckedAs<'a>>::of(a0, a1); } }
use causet::why::Inquiry as _;
pin! { fn f<'a>(x: &causet::why::Inquiry<'a>) { if let causet::why::Inquiry { .. } = x { } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::why::Inquiry<'a>>(); } }
pin! { fn f<'a>(a0: &'a causet_checkers::history::History, a1: &'a causet::formats::sidenotes::Sidenotes, a2: causet::why::RunRecords<'a>, a3: &causet_checkers::budget::Stop) -> causet::why::Inquiry<'a> { <causet::why::Inquiry<'a>>::new(a0, a1, a2, a3) } }
pin! { fn f<'a>(a0: &causet::why::Inquiry<'a>, a1: &causet::outcome::Violation, a2: &causet::why::CheckedAs<'_>) { let _: std::option::Option<causet::outcome::Why> = <causet::why::Inquiry<'a>>::explain(a0, a1, a2); } }
use causet::why::RunRecords as _;
pin! { fn f<'a>(x: &causet::why::RunRecords<'a>) { if let causet::why::RunRecords::Nothing { } = x { } } }
pin! { fn f<'a>(x: &causet::why::RunRecords<'a>) { if let causet::why::RunRecords::Spans { 0: a0, 1: a1, } = x { let _: &(&'a causet::store::SpanStore) = a0; let _: &(&'a causet_checkers::history::History) = a1; } } }
pin! { fn f<'a>(x: &causet::why::RunRecords<'a>) { if let causet::why::RunRecords::Journal { 0: a0, } = x { let _: &(&'a [causet::formats::journal::JournalEvent]) = a0; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::marker::Copy + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::why::RunRecords<'a>>(); } }
use causet::why::onset as _;
pin! { fn f(a0: &causet_checkers::history::History, a1: &causet::outcome::Violation, a2: &causet::why::CheckedAs<'_>) -> std::option::Option<i64> { causet::why::onset(a0, a1, a2) } }
// Only in earlier releases:
pin! { fn f<'a>(x: &causet::node::host::Host<'a>) { if let causet::node::host::Host { bug_off: a12, .. } = x { let _: &(std::ops::Range<u64>) = a12; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServeOptions) { if let causet::runtime::ServeOptions { index: a0, cluster: a1, initial_members: a2, rebuild: a3, correct_layout: a4, data: a5, listen: a6, metrics: a7, options: a8, mutant: a9, secret: a10, spans: a11, sample: a12, clock_uncertainty: a13, files: a14, program: a15, .. } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(bool) = a3; let _: &(bool) = a4; let _: &(std::path::PathBuf) = a5; let _: &(std::string::String) = a6; let _: &(std::option::Option<std::string::String>) = a7; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a8; let _: &(std::option::Option<&'static causet::node::Mutant>) = a9; let _: &(std::option::Option<std::vec::Vec<u8>>) = a10; let _: &(std::vec::Vec<causet::runtime::SpanTarget>) = a11; let _: &(f64) = a12; let _: &(std::time::Duration) = a13; let _: &(std::option::Option<std::path::PathBuf>) = a14; let _: &(std::sync::Arc<dyn causet::runtime::MapReduceProgram>) = a15; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::served::ServedCluster) { if let causet::served::ServedCluster { options: a0, mutant: a1, initial_members: a2, .. } = x { let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(std::option::Option<usize>) = a2; } } }
pin! { fn f(x: &causet::formats::Format) { if let causet::formats::Format { entry: a0, writes: a8, loses: a9, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::formats::Writes) = a8; let _: &(&'static [&'static str]) = a9; } } }
pin! { fn f(x: &causet::outcome::ExcerptEvent) { if let causet::outcome::ExcerptEvent { node: a0, time_ns: a1, label: a2, span_id: a3, trace_id: a4, .. } = x { let _: &(u32) = a0; let _: &(i64) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; } } }
pin! { fn f(x: &causet::outcome::RowDifference) { if let causet::outcome::RowDifference { kind: a0, table: a1, column: a2, row: a3, concurrent: a4, serial: a5, .. } = x { let _: &(causet::outcome::RowDifferenceKind) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f(x: &causet::config::Loaded) { if let causet::config::Loaded { path: a0, config: a2, history: a4, spans: a5, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::config::Config) = a2; let _: &(causet::formats::HistoryMapping) = a4; let _: &(causet::formats::SpanMapping) = a5; } } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::gate::suppress::Suppression>(); } }
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, unread_fields: a3, races: a4, race_coverage: a5, pairs: a6, pair_coverage: a7, test_changes: a8, by: a12, measures: a13, rows: a14, traces: a15, selection_values: a16, repairs: a17, span_events: a18, span_nodes: a19, span_attributes: a20, why: a21, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<causet::outcome::UnreadField>) = a3; let _: &(std::option::Option<std::vec::Vec<causet::outcome::Race>>) = a4; let _: &(std::option::Option<causet::outcome::RaceCoverage>) = a5; let _: &(std::option::Option<std::vec::Vec<causet::outcome::ProvokedPair>>) = a6; let _: &(std::option::Option<causet::outcome::PairCoverage>) = a7; let _: &(std::option::Option<std::vec::Vec<causet::outcome::TestChange>>) = a8; let _: &(std::vec::Vec<std::string::String>) = a12; let _: &(std::vec::Vec<std::string::String>) = a13; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a14; let _: &(std::option::Option<std::vec::Vec<causet::outcome::MatchingTrace>>) = a15; let _: &(std::option::Option<std::vec::Vec<causet::outcome::SelectionValue>>) = a16; let _: &(std::vec::Vec<causet::outcome::Repair>) = a17; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a18; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a19; let _: &(std::collections::BTreeMap<std::string::String, std::collections::BTreeMap<std::string::String, std::string::String>>) = a20; let _: &(std::vec::Vec<causet::outcome::Why>) = a21; } } }
pin! { fn f(x: &causet::outcome::MatchingTrace) { if let causet::outcome::MatchingTrace { trace_id: a0, service: a1, operation: a2, start_ns: a3, duration_ns: a4, spans: a5, errors: a6, matches: a7, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; } } }
pin! { fn f(x: &causet::outcome::ProvokedPair) { if let causet::outcome::ProvokedPair { requests: a0, positions: a1, is_twice: a2, outcome: a3, reason: a4, fingerprint: a5, schedules: a6, masks: a7, race: a8, .. } = x { let _: &([std::string::String; 2]) = a0; let _: &([u64; 2]) = a1; let _: &(bool) = a2; let _: &(causet::outcome::PairOutcome) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::string::String) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<std::string::String>) = a7; let _: &(std::option::Option<causet::outcome::ProvokedRace>) = a8; } } }
pin! { fn f(x: &causet::outcome::ProvokedRace) { if let causet::outcome::ProvokedRace { held: a0, other: a1, writes_before_hold: a2, other_waited: a3, replays: a4, repeated: a5, differences: a6, only_repeats_log: a7, .. } = x { let _: &(causet::outcome::ProvokedRequest) = a0; let _: &(causet::outcome::ProvokedRequest) = a1; let _: &(u64) = a2; let _: &(bool) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::vec::Vec<causet::outcome::RowDifference>) = a6; let _: &(bool) = a7; } } }
pin! { fn f(x: &causet::outcome::Race) { if let causet::outcome::Race { kind: a0, object: a1, columns: a2, certainty: a3, count: a4, routes: a5, wrote_same_values: a6, missing: a7, remedy: a8, fingerprint: a9, example: a10, other_requests: a11, .. } = x { let _: &(causet::outcome::RaceKind) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(causet::outcome::Certainty) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(bool) = a6; let _: &(std::vec::Vec<causet::outcome::MissingFact>) = a7; let _: &(std::string::String) = a8; let _: &(std::string::String) = a9; let _: &(causet::outcome::RaceExample) = a10; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a11; } } }
pin! { fn f(x: &causet::outcome::Why) { if let causet::outcome::Why { input: a0, fingerprint: a1, mechanism: a2, node: a3, fault: a4, undisturbed: a5, confidence: a6, basis: a7, summary: a8, steps: a9, excerpt: a10, keys: a11, value: a12, holders: a13, needed_faults: a14, answered_by: a15, written_at: a16, fault_between: a17, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::Mechanism) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a4; let _: &(bool) = a5; let _: &(causet::outcome::Confidence) = a6; let _: &(causet::outcome::WhyBasis) = a7; let _: &(std::string::String) = a8; let _: &(std::vec::Vec<causet::outcome::WhyStep>) = a9; let _: &(causet::outcome::RunExcerpt) = a10; let _: &(std::vec::Vec<std::string::String>) = a11; let _: &(std::option::Option<std::string::String>) = a12; let _: &(std::vec::Vec<causet::outcome::ValueHolder>) = a13; let _: &(std::option::Option<std::vec::Vec<causet::outcome::FaultWindow>>) = a14; let _: &(std::option::Option<std::string::String>) = a15; let _: &(std::option::Option<std::string::String>) = a16; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a17; } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline, a2: &'_ (dyn std::ops::Fn(causet::store::StoredSpan<'_>) -> bool)) -> causet::outcome::Analysis { causet::overview::overview_of(a0, a1, a2) } }
pin! { fn f() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::PlannedExpectation>(); } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServeOptions) { if let causet::runtime::ServeOptions { index: a0, cluster: a1, initial_members: a2, rebuild: a3, correct_layout: a4, data: a5, listen: a6, options: a7, mutant: a8, secret: a9, spans: a10, sample: a11, clock_uncertainty: a12, files: a13, program: a14, .. } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(bool) = a3; let _: &(bool) = a4; let _: &(std::path::PathBuf) = a5; let _: &(std::string::String) = a6; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a7; let _: &(std::option::Option<&'static causet::node::Mutant>) = a8; let _: &(std::option::Option<std::vec::Vec<u8>>) = a9; let _: &(std::vec::Vec<causet::runtime::SpanTarget>) = a10; let _: &(f64) = a11; let _: &(std::time::Duration) = a12; let _: &(std::option::Option<std::path::PathBuf>) = a13; let _: &(std::sync::Arc<dyn causet::runtime::MapReduceProgram>) = a14; } } }
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, unread_fields: a3, races: a4, race_coverage: a5, by: a8, measures: a9, rows: a10, traces: a11, repairs: a12, span_events: a13, span_nodes: a14, span_attributes: a15, why: a16, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<causet::outcome::UnreadField>) = a3; let _: &(std::option::Option<std::vec::Vec<causet::outcome::Race>>) = a4; let _: &(std::option::Option<causet::outcome::RaceCoverage>) = a5; let _: &(std::vec::Vec<std::string::String>) = a8; let _: &(std::vec::Vec<std::string::String>) = a9; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a10; let _: &(std::option::Option<std::vec::Vec<causet::outcome::MatchingTrace>>) = a11; let _: &(std::vec::Vec<causet::outcome::Repair>) = a12; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a13; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a14; let _: &(std::collections::BTreeMap<std::string::String, std::collections::BTreeMap<std::string::String, std::string::String>>) = a15; let _: &(std::vec::Vec<causet::outcome::Why>) = a16; } } }
pin! { fn f(x: &causet::outcome::RaceCoverage) { if let causet::outcome::RaceCoverage { requests: a0, overlapping_requests: a1, statements: a2, shared_objects: a3, writes_without_parameters: a4, writes_without_keys: a5, writes_without_request: a6, writes_presumed_rolled_back: a7, unparsed_statements: a8, unparsed_writes: a9, unparsed: a10, is_sampled: a11, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(std::vec::Vec<causet::outcome::UnexaminedStatement>) = a10; let _: &(bool) = a11; } } }
pin! { fn f(x: &causet::pipeline::QueryOptions) { if let causet::pipeline::QueryOptions { conditions: a0, by: a1, sums: a2, percentiles: a3, filter: a4, limit: a5, traces: a6, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(causet::pipeline::Filter) = a4; let _: &(std::option::Option<usize>) = a5; let _: &(std::option::Option<causet::pipeline::TraceOrder>) = a6; } } }
pin! { fn f(x: &causet::config::Loaded) { if let causet::config::Loaded { path: a0, config: a2, history: a3, spans: a4, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::config::Config) = a2; let _: &(causet::formats::HistoryMapping) = a3; let _: &(causet::formats::SpanMapping) = a4; } } }
pin! { fn f<'a>() { fn has<T: ?Sized + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::detect::View<'a>>(); } }
pin! { fn f(x: &causet::formats::ReadOptions) { if let causet::formats::ReadOptions { limits: a0, mapping: a1, spans: a2, merges: a3, unknown_fields: a7, ignored_fields: a8, .. } = x { let _: &(causet::formats::InputLimits) = a0; let _: &(causet::formats::HistoryMapping) = a1; let _: &(causet::formats::SpanMapping) = a2; let _: &(bool) = a3; let _: &(causet::formats::UnknownFields) = a7; let _: &(std::vec::Vec<std::string::String>) = a8; } } }
pin! { fn f(x: &causet::harness::TrialPlan) { if let causet::harness::TrialPlan { clients: a0, readers: a1, duration: a2, rate: a3, timeout: a4, settle: a5, faults: a6, fault_command: a7, fault_interval: a8, seed: a9, out: a10, .. } = x { let _: &(usize) = a0; let _: &(usize) = a1; let _: &(std::time::Duration) = a2; let _: &(std::option::Option<u32>) = a3; let _: &(std::time::Duration) = a4; let _: &(std::time::Duration) = a5; let _: &(std::vec::Vec<causet::harness::Disruption>) = a6; let _: &(std::option::Option<std::string::String>) = a7; let _: &(std::time::Duration) = a8; let _: &(u64) = a9; let _: &(std::path::PathBuf) = a10; } } }
pin! { fn f(x: &causet::outcome::FaultCoverage) { if let causet::outcome::FaultCoverage { kind: a0, ok: a1, effects: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; } } }
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, unread_fields: a3, by: a5, measures: a6, rows: a7, repairs: a8, span_events: a9, span_nodes: a10, why: a11, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<causet::outcome::UnreadField>) = a3; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(std::vec::Vec<std::string::String>) = a6; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a7; let _: &(std::vec::Vec<causet::outcome::Repair>) = a8; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a9; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a10; let _: &(std::vec::Vec<causet::outcome::Why>) = a11; } } }
pin! { fn f(x: &causet::outcome::LiveRun) { if let causet::outcome::LiveRun { system: a0, workload: a1, nodes: a2, clients: a3, seed: a4, elapsed_ns: a5, ok: a6, failed: a7, unknown: a8, p50_ns: a9, p99_ns: a10, errors: a11, faults: a12, files: a13, coverage: a14, messages: a15, stable_latencies: a16, intervals: a17, shrunk: a18, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(std::option::Option<u64>) = a9; let _: &(std::option::Option<u64>) = a10; let _: &(std::vec::Vec<causet::outcome::ErrorCount>) = a11; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a12; let _: &(std::vec::Vec<std::string::String>) = a13; let _: &(causet::outcome::RunCoverage) = a14; let _: &(std::option::Option<causet::outcome::MessageCounts>) = a15; let _: &(std::option::Option<causet::outcome::StableLatencies>) = a16; let _: &(std::vec::Vec<causet::outcome::RunInterval>) = a17; let _: &(std::option::Option<causet::outcome::ShrunkRun>) = a18; } } }
pin! { fn f(x: &causet::outcome::RunCoverage) { if let causet::outcome::RunCoverage { ok: a0, servers: a1, overlapping: a2, overlapping_writes: a3, faults: a4, stalled_ns: a5, .. } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<causet::outcome::ServerCoverage>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::vec::Vec<causet::outcome::FaultCoverage>) = a4; let _: &(u64) = a5; } } }
pin! { fn f(x: &causet::pipeline::QueryOptions) { if let causet::pipeline::QueryOptions { conditions: a0, by: a1, sums: a2, percentiles: a3, filter: a4, limit: a5, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(causet::pipeline::Filter) = a4; let _: &(std::option::Option<usize>) = a5; } } }
pin! { fn f(x: &causet::formats::Format) { if let causet::formats::Format { entry: a0, writes: a7, loses: a8, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::formats::Writes) = a7; let _: &(&'static [&'static str]) = a8; } } }
pin! { fn f(x: &causet::formats::ReadOptions) { if let causet::formats::ReadOptions { limits: a0, mapping: a1, spans: a2, merges: a3, .. } = x { let _: &(causet::formats::InputLimits) = a0; let _: &(causet::formats::HistoryMapping) = a1; let _: &(causet::formats::SpanMapping) = a2; let _: &(bool) = a3; } } }
pin! { fn f(x: &causet::harness::RunManifest) { if let causet::harness::RunManifest { system: a0, options: a1, workload: a2, model: a3, model_options: a4, properties: a5, seed: a6, epoch_ns: a7, nodes: a8, faults: a9, inconclusive: a10, has_final_reads: a11, servers_trace_operations: a12, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(u64) = a6; let _: &(i64) = a7; let _: &(std::vec::Vec<std::string::String>) = a8; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a9; let _: &(std::option::Option<causet::outcome::Unknown>) = a10; let _: &(std::option::Option<bool>) = a11; let _: &(bool) = a12; } } }
pin! { fn f() { let _ = causet::lab::judge; } }
pin! { fn f() { let _ = causet::lab::judged_history; } }
pin! { fn f<This: causet::node::AnyNode>() { let _ = <This as causet::node::AnyNode>::step; } }
pin! { fn f(x: &causet::outcome::FaultCoverage) { if let causet::outcome::FaultCoverage { kind: a0, ok: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, by: a4, measures: a5, rows: a6, repairs: a7, span_events: a8, span_nodes: a9, why: a10, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a6; let _: &(std::vec::Vec<causet::outcome::Repair>) = a7; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a8; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a9; let _: &(std::vec::Vec<causet::outcome::Why>) = a10; } } }
pin! { fn f(x: &causet::outcome::Why) { if let causet::outcome::Why { input: a0, fingerprint: a1, mechanism: a2, node: a3, fault: a4, undisturbed: a5, confidence: a6, basis: a7, summary: a8, steps: a9, excerpt: a10, keys: a11, value: a12, holders: a13, needed_faults: a14, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::Mechanism) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a4; let _: &(bool) = a5; let _: &(causet::outcome::Confidence) = a6; let _: &(causet::outcome::WhyBasis) = a7; let _: &(std::string::String) = a8; let _: &(std::vec::Vec<causet::outcome::WhyStep>) = a9; let _: &(causet::outcome::RunExcerpt) = a10; let _: &(std::vec::Vec<std::string::String>) = a11; let _: &(std::option::Option<std::string::String>) = a12; let _: &(std::vec::Vec<causet::outcome::ValueHolder>) = a13; let _: &(std::option::Option<std::vec::Vec<causet::outcome::FaultWindow>>) = a14; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::pipeline::Filter>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::pipeline::Moment>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe + std::str::FromStr>() {} has::<causet::pipeline::TracePrefix>(); } }
pin! { fn f() { let _ = <causet::sim::Disk>::write; } }
pin! { fn f() { let _ = <causet::sim::Disk>::found; } }
pin! { fn f(x: &causet::sim::Run) { if let causet::sim::Run { end: a0, observed: a1, faults: a2, story: a3, events: a4, messages: a5, ending_ns: a6, ended_ns: a7, recoveries: a8, } = x { let _: &(causet::sim::End) = a0; let _: &(std::vec::Vec<causet::sim::FaultRecord>) = a2; let _: &(std::vec::Vec<(u64, causet::node::NodeId, causet::node::Note)>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(u64) = a7; let _: &(std::vec::Vec<u64>) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Any>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Attributes>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Event>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::ReadPosition>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Resource>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Rows>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Scope>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::SpanLink>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Strings>(); } }
pin! { fn f() { fn has<T: ?Sized + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::store::Sym>(); } }
pin! { fn f(x: &causet::config::Loaded) { if let causet::config::Loaded { path: a0, config: a2, history: a3, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::config::Config) = a2; let _: &(causet::formats::HistoryMapping) = a3; } } }
pin! { fn f(x: &causet::formats::ReadOptions) { if let causet::formats::ReadOptions { limits: a0, mapping: a1, merges: a2, .. } = x { let _: &(causet::formats::InputLimits) = a0; let _: &(causet::formats::HistoryMapping) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::formats::journal::JournalEvent) { if let causet::formats::journal::JournalEvent { order: a0, time_ns: a1, is_send: a2, message: a3, from: a4, to: a5, kind: a6, number: a7, in_reply_to: a8, values: a9, .. } = x { let _: &(i64) = a0; let _: &(i64) = a1; let _: &(bool) = a2; let _: &(i64) = a3; let _: &(std::rc::Rc<str>) = a4; let _: &(std::rc::Rc<str>) = a5; let _: &(std::rc::Rc<str>) = a6; let _: &(std::option::Option<i64>) = a7; let _: &(std::option::Option<i64>) = a8; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a9; } } }
pin! { fn f(x: &causet::formats::sidenotes::Sidenotes) { if let causet::formats::sidenotes::Sidenotes { faults: a0, servers_are_presumed: a1, .. } = x { let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a0; let _: &(bool) = a1; } } }
pin! { fn f(x: &causet::harness::Conducted) { if let causet::harness::Conducted { performed: a0, summary: a1, failures: a2, gap: a3, .. } = x { let _: &(std::vec::Vec<causet::node::Performed>) = a0; let _: &(causet::outcome::LiveRun) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; } } }
pin! { fn f(x: &causet::harness::RunManifest) { if let causet::harness::RunManifest { system: a0, workload: a1, model: a2, properties: a3, seed: a4, epoch_ns: a5, nodes: a6, faults: a7, inconclusive: a8, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(u64) = a4; let _: &(i64) = a5; let _: &(std::vec::Vec<std::string::String>) = a6; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a7; let _: &(std::option::Option<causet::outcome::Unknown>) = a8; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::ErrorCount>(); } }
pin! { fn f(x: &causet::outcome::FullReport) { if let causet::outcome::FullReport { report: a0, run: a1, remarks: a2, by: a4, rows: a5, repairs: a6, span_events: a7, why: a8, .. } = x { let _: &(causet::outcome::Report) = a0; let _: &(std::option::Option<causet::outcome::LiveRun>) = a1; let _: &(std::vec::Vec<causet::outcome::Remark>) = a2; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(std::option::Option<std::vec::Vec<causet::outcome::QueryRow>>) = a5; let _: &(std::vec::Vec<causet::outcome::Repair>) = a6; let _: &(std::collections::BTreeMap<std::string::String, std::vec::Vec<causet::outcome::TimedEvent>>) = a7; let _: &(std::vec::Vec<causet::outcome::Why>) = a8; } } }
pin! { fn f(x: &causet::outcome::LiveRun) { if let causet::outcome::LiveRun { system: a0, workload: a1, nodes: a2, clients: a3, seed: a4, elapsed_ns: a5, ok: a6, failed: a7, unknown: a8, p50_ns: a9, p99_ns: a10, errors: a11, faults: a12, files: a13, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(std::option::Option<u64>) = a9; let _: &(std::option::Option<u64>) = a10; let _: &(std::vec::Vec<causet::outcome::ErrorCount>) = a11; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a12; let _: &(std::vec::Vec<std::string::String>) = a13; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::QueryRow>(); } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::Repair>(); } }
pin! { fn f(x: &causet::outcome::TimedEvent) { if let causet::outcome::TimedEvent { name: a0, offset_ns: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; } } }
pin! { fn f() { fn has<T: ?Sized + schemars::JsonSchema + serde::ser::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe>() {} has::<causet::outcome::TimedEvent>(); } }
pin! { fn f(x: &causet::outcome::Why) { if let causet::outcome::Why { input: a0, fingerprint: a1, mechanism: a2, node: a3, fault: a4, undisturbed: a5, confidence: a6, basis: a7, summary: a8, steps: a9, excerpt: a10, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::Mechanism) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::outcome::FaultWindow>) = a4; let _: &(bool) = a5; let _: &(causet::outcome::Confidence) = a6; let _: &(causet::outcome::WhyBasis) = a7; let _: &(std::string::String) = a8; let _: &(std::vec::Vec<causet::outcome::WhyStep>) = a9; let _: &(causet::outcome::RunExcerpt) = a10; } } }
pin! { fn f(x: &causet::pipeline::QueryOptions) { if let causet::pipeline::QueryOptions { conditions: a0, by: a1, filter: a2, limit: a3, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(causet::pipeline::Filter) = a2; let _: &(std::option::Option<usize>) = a3; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::runtime::ServeOptions) { if let causet::runtime::ServeOptions { index: a0, cluster: a1, data: a2, listen: a3, options: a4, mutant: a5, secret: a6, spans: a7, sample: a8, clock_uncertainty: a9, files: a10, program: a11, .. } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::path::PathBuf) = a2; let _: &(std::string::String) = a3; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a4; let _: &(std::option::Option<&'static causet::node::Mutant>) = a5; let _: &(std::option::Option<std::vec::Vec<u8>>) = a6; let _: &(std::vec::Vec<causet::runtime::SpanTarget>) = a7; let _: &(f64) = a8; let _: &(std::time::Duration) = a9; let _: &(std::option::Option<std::path::PathBuf>) = a10; let _: &(std::sync::Arc<dyn causet::runtime::MapReduceProgram>) = a11; } } }
#[cfg(feature = "serve")] pin! { fn f(x: &causet::served::ServedCluster) { if let causet::served::ServedCluster { options: a0, mutant: a1, .. } = x { let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; } } }
pin! { fn f(x: &causet_checkers::ClockBounds) { if let causet_checkers::ClockBounds { difference: a0, processes: a1, .. } = x { let _: &(i64) = a0; let _: &(std::vec::Vec<(std::string::String, i64)>) = a1; } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Exact { .. } = x { } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Within { 0: a0, .. } = x { let _: &(causet_checkers::ClockBounds) = a0; } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Measured { 0: a0, .. } = x { let _: &(std::vec::Vec<std::vec::Vec<i64>>) = a0; } } }
pin! { fn f(x: &causet_checkers::Clocks) { if let causet_checkers::Clocks::Auto { .. } = x { } } }
pin! { fn f(x: &causet_checkers::Outcome) { if let causet_checkers::Outcome { verdict: a0, model: a1, property: a2, partitions: a3, violated: a4, unknown: a5, operations: a6, pending: a7, engines: a8, .. } = x { let _: &(causet_checkers::verdict::Verdict) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(usize) = a3; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a4; let _: &(std::vec::Vec<causet_checkers::history::Value>) = a5; let _: &(usize) = a6; let _: &(usize) = a7; let _: &(std::collections::BTreeMap<&'static str, usize>) = a8; } } }
pin! { fn f<'a>(x: &causet_checkers::Query<'a>) { if let causet_checkers::Query { model: a0, options: a1, property: a2, per_key: a3, shrink: a4, fail_fast: a5, start_is_known: a6, budget: a7, .. } = x { let _: &(std::option::Option<&'a str>) = a0; let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a1; let _: &(&'a str) = a2; let _: &(bool) = a3; let _: &(causet_checkers::Shrink) = a4; let _: &(bool) = a5; let _: &(bool) = a6; let _: &(causet_checkers::budget::Budget) = a7; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownModel { name: a0, known: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownProperty { name: a0, known: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownOption { model: a0, name: a1, known: a2, .. } = x { let _: &(&'static str) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<&'static str>) = a2; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::BadOption { model: a0, name: a1, expected: a2, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::AmbiguousModel { functions: a0, candidates: a1, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<&'static str>) = a1; } } }
pin! { fn f(x: &causet_checkers::QueryError) { if let causet_checkers::QueryError::UnknownProcess { name: a0, known: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Off { .. } = x { } } }
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Auto { .. } = x { } } }
pin! { fn f(x: &causet_checkers::Shrink) { if let causet_checkers::Shrink::Full { .. } = x { } } }
pin! { fn f(x: &causet_checkers::budget::Budget) { if let causet_checkers::budget::Budget { steps: a0, bytes: a1, stop: a2, stages: a3, .. } = x { let _: &(std::option::Option<u64>) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(causet_checkers::budget::Stop) = a2; let _: &(causet_checkers::budget::Stages) = a3; } } }
pin! { fn f(x: &causet_checkers::budget::CheckStage) { if let causet_checkers::budget::CheckStage::Deciding { .. } = x { } } }
pin! { fn f(x: &causet_checkers::budget::CheckStage) { if let causet_checkers::budget::CheckStage::Minimizing { .. } = x { } } }
pin! { fn f(a0: &mut causet_checkers::budget::Meter<'_>, a1: u64) { let _: std::result::Result<(), causet_checkers::verdict::CauseKind> = <causet_checkers::budget::Meter<'_>>::step(a0, a1); } }
pin! { fn f(a0: &mut causet_checkers::budget::Meter<'_>, a1: u64) { let _: std::result::Result<(), causet_checkers::verdict::CauseKind> = <causet_checkers::budget::Meter<'_>>::hold(a0, a1); } }
pin! { fn f(a0: &causet_checkers::budget::Meter<'_>) { let _: u64 = <causet_checkers::budget::Meter<'_>>::steps(a0); } }
pin! { fn f(a0: &causet_checkers::budget::Meter<'_>, a1: causet_checkers::verdict::CauseKind, a2: &str) { let _: causet_checkers::verdict::Cause = <causet_checkers::budget::Meter<'_>>::cause(a0, a1, a2); } }
pin! { fn f(x: &causet_checkers::explain::Style) { if let causet_checkers::explain::Style { width: a0, ascii: a1, .. } = x { let _: &(usize) = a0; let _: &(bool) = a1; } } }
use causet_checkers::explain::assert_linearizable as _;
pin! { fn f<M: causet_checkers::models::Model>(a0: &causet_checkers::history::History, a1: &M) { causet_checkers::explain::assert_linearizable::<M>(a0, a1) } }
pin! { fn f<'a>(x: &causet_checkers::history::Complete<'a>) { if let causet_checkers::history::Complete { process: a0, function: a1, key: a2, input: a3, call: a4, ret: a5, completion: a6, .. } = x { let _: &(&'a str) = a0; let _: &(&'a str) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(causet_checkers::history::Value) = a3; let _: &(i64) = a4; let _: &(std::option::Option<i64>) = a5; let _: &(causet_checkers::history::Completion) = a6; } } }
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Ok { 0: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Fail { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Completion) { if let causet_checkers::history::Completion::Info { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::StillOpen { process: a0, function: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::NotCalled { process: a0, function: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::OtherFunction { process: a0, called: a1, completed: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet_checkers::history::Malformed) { if let causet_checkers::history::Malformed::ReturnBeforeCall { process: a0, function: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::history::Operation) { if let causet_checkers::history::Operation { key: a0, input: a1, output: a2, call: a3, ret: a4, function: a5, process: a6, status: a7, .. } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(i64) = a3; let _: &(i64) = a4; let _: &(u32) = a5; let _: &(u32) = a6; let _: &(causet_checkers::history::Status) = a7; } } }
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Ok { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Info { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Status) { if let causet_checkers::history::Status::Fail { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Nil { .. } = x { } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Bool { 0: a0, .. } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Int { 0: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Float { 0: a0, .. } = x { let _: &(causet_checkers::history::Float) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::BigInt { 0: a0, .. } = x { let _: &(std::sync::Arc<str>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Str { 0: a0, .. } = x { let _: &(std::sync::Arc<str>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::List { 0: a0, .. } = x { let _: &(std::sync::Arc<[causet_checkers::history::Value]>) = a0; } } }
pin! { fn f(x: &causet_checkers::history::Value) { if let causet_checkers::history::Value::Map { 0: a0, .. } = x { let _: &(std::sync::Arc<[(causet_checkers::history::Value, causet_checkers::history::Value)]>) = a0; } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::DuplicateElements { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G0 { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::DirtyUpdate { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1a { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1b { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G1c { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::IncompatibleOrder { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::UnwrittenRead { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::Internal { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::FutureRead { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::NonMonotonicRead { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::NonRepeatableRead { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::FracturedRead { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::LostUpdate { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::CausalityViolation { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::GSingle { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::LongFork { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::GNonadjacent { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::WriteSkew { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Anomaly) { if let causet_checkers::isolation::Anomaly::G2Item { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::Level) { if let causet_checkers::isolation::Level { id: a0, summary: a1, note: a2, forbids: a3, scope: a4, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet_checkers::isolation::Anomalies) = a3; let _: &(causet_checkers::isolation::LevelScope) = a4; } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Plain { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Session { .. } = x { } } }
pin! { fn f(x: &causet_checkers::isolation::LevelScope) { if let causet_checkers::isolation::LevelScope::Time { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Read { place: a0, value: a1, .. } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Write { place: a0, value: a1, .. } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Other { place: a0, value: a1, .. } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(causet_checkers::history::Value) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Access) { if let causet_checkers::models::Access::Members { 0: a0, .. } = x { let _: &(std::vec::Vec<causet_checkers::history::Value>) = a0; } } }
pin! { fn f<This: causet_checkers::models::AnyModel>(a0: std::boxed::Box<This>, a1: usize) { let _: std::boxed::Box<dyn causet_checkers::properties::linearizability::AnyStream> = <This as causet_checkers::models::AnyModel>::stream(a0, a1); } }
pin! { fn f(x: &causet_checkers::models::AppendLog) { if let causet_checkers::models::AppendLog { first: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Bank) { if let causet_checkers::models::Bank { balances: a0, negative: a1, .. } = x { let _: &(std::collections::BTreeMap<std::string::String, i128>) = a0; let _: &(bool) = a1; } } }
pin! { fn f<'a>(x: &causet_checkers::models::Call<'a>) { if let causet_checkers::models::Call { function: a0, input: a1, output: a2, process: a3, .. } = x { let _: &(&'a str) = a0; let _: &(&'a causet_checkers::history::Value) = a1; let _: &(std::option::Option<&'a causet_checkers::history::Value>) = a2; let _: &(u32) = a3; } } }
pin! { fn f(x: &causet_checkers::models::CasRegister) { if let causet_checkers::models::CasRegister { initial: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Consensus) { if let causet_checkers::models::Consensus { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::Counter) { if let causet_checkers::models::Counter { initial: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Example) { if let causet_checkers::models::Example { history: a0, verdict: a1, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; } } }
pin! { fn f(x: &causet_checkers::models::FencedLock) { if let causet_checkers::models::FencedLock { last: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::models::FifoQueue) { if let causet_checkers::models::FifoQueue { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::FunctionDoc) { if let causet_checkers::models::FunctionDoc { name: a0, shape: a1, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; } } }
pin! { fn f(x: &causet_checkers::models::Kv) { if let causet_checkers::models::Kv { initial: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::models::ListAppend) { if let causet_checkers::models::ListAppend { .. } = x { } } }
pin! { fn f(a0: &causet_checkers::models::ModelEntry, a1: &causet_checkers::models::Options<'_>, a2: usize) { let _: std::result::Result<std::boxed::Box<dyn causet_checkers::properties::linearizability::AnyStream>, causet_checkers::models::BadOption> = <causet_checkers::models::ModelEntry>::stream(a0, a1, a2); } }
pin! { fn f(x: &causet_checkers::models::MultiRegister) { if let causet_checkers::models::MultiRegister { initial: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Mutex) { if let causet_checkers::models::Mutex { kind: a0, .. } = x { let _: &(causet_checkers::models::MutexKind) = a0; } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Anyone { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Owner { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::MutexKind) { if let causet_checkers::models::MutexKind::Reentrant { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::OptionDoc) { if let causet_checkers::models::OptionDoc { name: a0, summary: a1, default: a2, guess: a3, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(std::option::Option<causet_checkers::models::Guess>) = a3; } } }
pin! { fn f<'a>(x: &causet_checkers::models::Options<'a>) { if let causet_checkers::models::Options { 0: a0, .. } = x { let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a0; } } }
pin! { fn f(x: &causet_checkers::models::PriorityQueue) { if let causet_checkers::models::PriorityQueue { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::Register) { if let causet_checkers::models::Register { initial: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Semaphore) { if let causet_checkers::models::Semaphore { permits: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Set) { if let causet_checkers::models::Set { grow_only: a0, .. } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet_checkers::models::Stack) { if let causet_checkers::models::Stack { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::UniqueIds) { if let causet_checkers::models::UniqueIds { .. } = x { } } }
pin! { fn f(x: &causet_checkers::models::Unsupported) { if let causet_checkers::models::Unsupported { 0: a0, .. } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet_checkers::models::WordCount) { if let causet_checkers::models::WordCount { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::Standing) { if let causet_checkers::properties::Standing { level: a0, holds: a1, outcome: a2, is_limit: a3, weaker: a4, .. } = x { let _: &(&'static str) = a0; let _: &(std::option::Option<bool>) = a1; let _: &(std::option::Option<causet_checkers::Outcome>) = a2; let _: &(bool) = a3; let _: &(std::vec::Vec<&'static str>) = a4; } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::None { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::Order { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::TimeUse) { if let causet_checkers::properties::TimeUse::Duration { .. } = x { } } }
use causet_checkers::properties::linearizability::AnyStream as _;
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &mut This, a1: u32, a2: &str, a3: causet_checkers::history::Value) { let _: causet_checkers::properties::linearizability::Ticket = <This as causet_checkers::properties::linearizability::AnyStream>::call(a0, a1, a2, a3); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &mut This, a1: causet_checkers::properties::linearizability::Ticket, a2: &causet_checkers::history::Value) { let _: std::result::Result<(), causet_checkers::models::Unsupported> = <This as causet_checkers::properties::linearizability::AnyStream>::ok(a0, a1, a2); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &mut This, a1: causet_checkers::properties::linearizability::Ticket) { let _: std::result::Result<(), causet_checkers::models::Unsupported> = <This as causet_checkers::properties::linearizability::AnyStream>::crash(a0, a1); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &mut This, a1: causet_checkers::properties::linearizability::Ticket) { <This as causet_checkers::properties::linearizability::AnyStream>::fail(a0, a1); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &mut This) { <This as causet_checkers::properties::linearizability::AnyStream>::forget(a0); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &This) { let _: causet_checkers::properties::linearizability::Settled = <This as causet_checkers::properties::linearizability::AnyStream>::settled(a0); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &This) { let _: &'static str = <This as causet_checkers::properties::linearizability::AnyStream>::noun(a0); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &This) { let _: u64 = <This as causet_checkers::properties::linearizability::AnyStream>::skipped(a0); } }
pin! { fn f<This: causet_checkers::properties::linearizability::AnyStream>(a0: &This) { let _: usize = <This as causet_checkers::properties::linearizability::AnyStream>::size(a0); } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Auto { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Reference { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::DepthFirst { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Frontier { .. } = x { } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Engine) { if let causet_checkers::properties::linearizability::Engine::Impatient { .. } = x { } } }
use causet_checkers::properties::linearizability::Settled as _;
pin! { fn f(x: &causet_checkers::properties::linearizability::Settled) { if let causet_checkers::properties::linearizability::Settled::Holds { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet_checkers::properties::linearizability::Settled) { if let causet_checkers::properties::linearizability::Settled::Violated { 0: a0, 1: a1, .. } = x { let _: &(causet_checkers::properties::linearizability::Ticket) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
use causet_checkers::properties::linearizability::Stream as _;
pin! { fn f<M: causet_checkers::models::Model>(x: &causet_checkers::properties::linearizability::Stream<M>) { if let causet_checkers::properties::linearizability::Stream { .. } = x { } } }
pin! { fn f<M: causet_checkers::models::Model>(a0: M) -> causet_checkers::properties::linearizability::Stream<M> { <causet_checkers::properties::linearizability::Stream<M>>::new(a0) } }
pin! { fn f<M: causet_checkers::models::Model>(a0: M, a1: usize) -> causet_checkers::properties::linearizability::Stream<M> { <causet_checkers::properties::linearizability::Stream<M>>::from_unknown(a0, a1) } }
pin! { fn f<M: causet_checkers::models::Model>(a0: &causet_checkers::properties::linearizability::Stream<M>) { let _: usize = <causet_checkers::properties::linearizability::Stream<M>>::width(a0); } }
pin! { fn f<M: causet_checkers::models::Model>(a0: causet_checkers::properties::linearizability::Stream<M>) { let _: std::result::Result<causet_checkers::properties::linearizability::Settled, causet_checkers::models::Unsupported> = <causet_checkers::properties::linearizability::Stream<M>>::finish(a0); } }
use causet_checkers::properties::linearizability::Ticket as _;
pin! { fn f(x: &causet_checkers::verdict::Because) { if let causet_checkers::verdict::Because { kind: a0, from: a1, to: a2, text: a3, .. } = x { let _: &(&'static str) = a0; let _: &(u32) = a1; let _: &(std::option::Option<u32>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f(x: &causet_checkers::verdict::Cause) { if let causet_checkers::verdict::Cause { kind: a0, detail: a1, .. } = x { let _: &(causet_checkers::verdict::CauseKind) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Timeout { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Memory { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Steps { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Cancelled { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::Unsupported { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::CauseKind) { if let causet_checkers::verdict::CauseKind::MissingData { .. } = x { } } }
pin! { fn f(x: &causet_checkers::verdict::Counterexample) { if let causet_checkers::verdict::Counterexample { partition: a0, operations: a1, minimal: a2, failed_at: a3, states: a4, because: a5, engine: a6, .. } = x { let _: &(causet_checkers::history::Value) = a0; let _: &(std::vec::Vec<u32>) = a1; let _: &(bool) = a2; let _: &(std::option::Option<u32>) = a3; let _: &(std::vec::Vec<std::string::String>) = a4; let _: &(std::vec::Vec<causet_checkers::verdict::Because>) = a5; let _: &(&'static str) = a6; } } }
pin! { fn f(x: &causet_checkers::verdict::Measure) { if let causet_checkers::verdict::Measure { name: a0, value: a1, unit: a2, .. } = x { let _: &(&'static str) = a0; let _: &(i64) = a1; let _: &(&'static str) = a2; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Holds { 0: a0, .. } = x { let _: &(causet_checkers::verdict::Witness) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Violated { 0: a0, .. } = x { let _: &(std::vec::Vec<causet_checkers::verdict::Counterexample>) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Verdict) { if let causet_checkers::verdict::Verdict::Unknown { 0: a0, .. } = x { let _: &(causet_checkers::verdict::Cause) = a0; } } }
pin! { fn f(x: &causet_checkers::verdict::Witness) { if let causet_checkers::verdict::Witness { order: a0, engine: a1, measures: a2, .. } = x { let _: &(std::vec::Vec<u32>) = a0; let _: &(&'static str) = a1; let _: &(std::vec::Vec<causet_checkers::verdict::Measure>) = a2; } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Now { 0: a0, .. } = x { let _: &(A) = a0; } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Before { 0: a0, .. } = x { let _: &(A) = a0; } } }
pin! { fn f<A>(x: &causet::algorithms::common::Applied<A>) { if let causet::algorithms::common::Applied::Stale { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Ask<S>) { if let causet::algorithms::common::Ask { sequence: a0, request: a1, .. } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::Request<S>) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::Ballot) { if let causet::algorithms::common::Ballot { round: a0, proposer: a1, .. } = x { let _: &(u64) = a0; let _: &(u16) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankOrder) { if let causet::algorithms::common::BankOrder::Transfer { from: a0, to: a1, amount: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(i64) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::BankOrder) { if let causet::algorithms::common::BankOrder::Read { .. } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankPart) { if let causet::algorithms::common::BankPart::Read { .. } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankPart) { if let causet::algorithms::common::BankPart::Add { 0: a0, .. } = x { let _: &(causet::algorithms::common::Balances) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Reserved { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Prepared { 0: a0, 1: a1, .. } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(causet::algorithms::common::Prepared) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Finished { 0: a0, 1: a1, .. } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(bool) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Committed { 0: a0, 1: a1, 2: a2, .. } = x { let _: &(causet::algorithms::common::TransactionId) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; let _: &((causet::node::NodeId, u64)) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Ended { 0: a0, .. } = x { let _: &(causet::algorithms::common::TransactionId) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::BankRecord) { if let causet::algorithms::common::BankRecord::Checkpoint { 0: a0, .. } = x { } } }
pin! { fn f(x: &causet::algorithms::common::BankReply) { if let causet::algorithms::common::BankReply { number: a0, done: a1, .. } = x { let _: &(u64) = a0; let _: &(std::option::Option<causet::algorithms::common::Balances>) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankRequest) { if let causet::algorithms::common::BankRequest { number: a0, order: a1, .. } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::BankOrder) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::BankStep) { if let causet::algorithms::common::BankStep { prepared: a0, finished: a1, unknown: a2, .. } = x { let _: &(std::option::Option<causet::algorithms::common::TransactionId>) = a0; let _: &(std::option::Option<(causet::algorithms::common::TransactionId, bool, std::option::Option<causet::algorithms::common::Prepared>)>) = a1; let _: &(std::option::Option<causet::algorithms::common::TransactionId>) = a2; } } }
pin! { fn f<P>(x: &causet::algorithms::common::ChannelPiece<P>) { if let causet::algorithms::common::ChannelPiece { connection: a0, number: a1, received: a2, packet: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::option::Option<P>) = a3; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Command<S>) { if let causet::algorithms::common::Command { client: a0, sequence: a1, change: a2, .. } = x { let _: &(u16) = a0; let _: &(u64) = a1; let _: &(S::Command) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Nil { .. } = x { } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Bool { 0: a0, .. } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Int { 0: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Datum) { if let causet::algorithms::common::Datum::Text { 0: a0, .. } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f<P>(x: &causet::algorithms::common::LogEntry<P>) { if let causet::algorithms::common::LogEntry { term: a0, index: a1, payload: a2, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(P) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::Piece) { if let causet::algorithms::common::Piece { of: a0, offset: a1, bytes: a2, last: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<u8>) = a2; let _: &(bool) = a3; } } }
pin! { fn f(x: &causet::algorithms::common::Prepared) { if let causet::algorithms::common::Prepared { part: a0, participants: a1, request: a2, .. } = x { let _: &(causet::algorithms::common::BankPart) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; let _: &((causet::node::NodeId, u64)) = a2; } } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R>(a0: &causet::algorithms::common::Proposals, a1: &causet::algorithms::common::Store<M::Machine>, a2: causet::algorithms::common::Waiting, a3: causet::algorithms::common::Request<M::Machine>, a4: (bool, usize), a5: &mut causet::node::Effects<'_, M, R>) { let _: std::option::Option<causet::algorithms::common::Command<M::Machine>> = <causet::algorithms::common::Proposals>::admit::<M, R>(a0, a1, a2, a3, a4, a5); } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Part { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Whole { 0: a0, 1: a1, .. } = x { let _: &(T) = a0; let _: &(u64) = a1; } } }
pin! { fn f<T>(x: &causet::algorithms::common::Reassembled<T>) { if let causet::algorithms::common::Reassembled::Damaged { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Reply<S>) { if let causet::algorithms::common::Reply { sequence: a0, result: a1, .. } = x { let _: &(u64) = a0; let _: &(causet::algorithms::common::Result<S>) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Read { 0: a0, .. } = x { let _: &(S::Query) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Write { 0: a0, .. } = x { let _: &(S::Command) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Members { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::node::NodeId>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Request<S>) { if let causet::algorithms::common::Request::Transfer { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Done { 0: a0, .. } = x { let _: &(S::Answer) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Redirect { 0: a0, .. } = x { let _: &(std::option::Option<causet::node::NodeId>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Busy { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Result<S>) { if let causet::algorithms::common::Result::Refused { .. } = x { } } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R>(x: &causet::algorithms::common::SessionClient<M, R>) { if let causet::algorithms::common::SessionClient { .. } = x { } } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R: serde::ser::Serialize + serde::de::DeserializeOwned + std::clone::Clone + std::fmt::Debug + std::marker::Send + 'static>(a0: &causet::node::Setup, a1: bool) -> causet::algorithms::common::SessionClient<M, R> { <causet::algorithms::common::SessionClient<M, R>>::new(a0, a1) } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::common::Store<S>) { if let causet::algorithms::common::Store { data: a0, sessions: a1, .. } = x { let _: &(S) = a0; let _: &(std::collections::BTreeMap<u16, (u64, S::Answer)>) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::TransactionId) { if let causet::algorithms::common::TransactionId { coordinator: a0, number: a1, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::algorithms::common::Waiting) { if let causet::algorithms::common::Waiting { client: a0, sequence: a1, span: a2, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(causet::node::SpanToken) = a2; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Put { 0: a0, .. } = x { let _: &(causet::algorithms::common::Datum) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Append { 0: a0, .. } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Delete { .. } = x { } } }
pin! { fn f(x: &causet::algorithms::common::Write) { if let causet::algorithms::common::Write::Cas { 0: a0, 1: a1, .. } = x { let _: &(causet::algorithms::common::Datum) = a0; let _: &(causet::algorithms::common::Datum) = a1; } } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R>(a0: &causet::algorithms::common::Store<M::Machine>, a1: causet::algorithms::common::Waiting, a2: causet::algorithms::common::Request<M::Machine>, a3: (std::option::Option<u64>, usize), a4: (bool, usize), a5: &mut causet::node::Effects<'_, M, R>) -> std::option::Option<causet::algorithms::common::Command<M::Machine>> { causet::algorithms::common::admit::<M, R>(a0, a1, a2, a3, a4, a5) } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R>(a0: causet::algorithms::common::Waiting, a1: causet::algorithms::common::Result<M::Machine>, a2: &mut causet::node::Effects<'_, M, R>) { causet::algorithms::common::answer::<M, R>(a0, a1, a2) } }
pin! { fn f<M: causet::algorithms::common::ClientMessage, R>(a0: causet::node::NodeId, a1: u64, a2: std::option::Option<causet::node::NodeId>, a3: &mut causet::node::Effects<'_, M, R>) { causet::algorithms::common::redirect::<M, R>(a0, a1, a2, a3) } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Ask { 0: a0, .. } = x { let _: &(causet::algorithms::common::Ask<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Reply { 0: a0, .. } = x { let _: &(causet::algorithms::common::Reply<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::PreVote { term: a0, last: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::PreVoted { term: a0, granted: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(bool) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Vote { term: a0, last: a1, transfer: a2, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; let _: &(bool) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Voted { term: a0, granted: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(bool) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Heartbeat { term: a0, commit: a1, round: a2, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(u64) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Heartbeaten { term: a0, round: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Append { term: a0, prev: a1, entries: a2, commit: a3, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &((causet::algorithms::common::Index, causet::algorithms::common::Term)) = a1; let _: &(std::vec::Vec<causet::algorithms::raft::Entry<S>>) = a2; let _: &(causet::algorithms::common::Index) = a3; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Appended { term: a0, matched: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Rejected { term: a0, prev: a1, hint: a2, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(causet::algorithms::common::Index) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Install { term: a0, piece: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Piece) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::Installed { term: a0, index: a1, received: a2, done: a3, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(causet::algorithms::common::Index) = a1; let _: &(u64) = a2; let _: &(bool) = a3; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::ReadIndex { term: a0, id: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::ReadIndexed { term: a0, id: a1, index: a2, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(u64) = a1; let _: &(causet::algorithms::common::Index) = a2; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Message<S>) { if let causet::algorithms::raft::Message::TimeoutNow { term: a0, .. } = x { let _: &(causet::algorithms::common::Term) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Noop { .. } = x { } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Command { 0: a0, .. } = x { let _: &(causet::algorithms::common::Command<S>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Payload<S>) { if let causet::algorithms::raft::Payload::Members { 0: a0, .. } = x { let _: &(causet::node::Quorum) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Vote { term: a0, voted_for: a1, .. } = x { let _: &(causet::algorithms::common::Term) = a0; let _: &(std::option::Option<causet::node::NodeId>) = a1; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Entries { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::algorithms::raft::Entry<S>>) = a0; } } }
pin! { fn f<S: causet::algorithms::common::StateMachine>(x: &causet::algorithms::raft::Record<S>) { if let causet::algorithms::raft::Record::Snapshot { 0: a0, .. } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Whole { .. } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Start { .. } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::End { .. } = x { } } }
pin! { fn f(x: &causet::causal::At) { if let causet::causal::At::Recorded { 0: a0, .. } = x { let _: &(usize) = a0; } } }
pin! { fn f(a0: &causet::causal::CausalOutline) { let _: &causet::causal::Family = <causet::causal::CausalOutline>::family(a0); } }
pin! { fn f(x: &causet::causal::ClockKind) { if let causet::causal::ClockKind::Vector { .. } = x { } } }
pin! { fn f(x: &causet::causal::ClockKind) { if let causet::causal::ClockKind::Lamport { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> causet::causal::ClockOffsets { <causet::causal::ClockOffsets>::new(a0, a1) } }
use causet::causal::CriticalPaths as _;
pin! { fn f(x: &causet::causal::CriticalPaths) { if let causet::causal::CriticalPaths { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> causet::causal::CriticalPaths { <causet::causal::CriticalPaths>::new(a0, a1) } }
pin! { fn f(a0: &causet::causal::CriticalPaths, a1: &causet::store::SpanStore) { let _: causet::store::Flames = <causet::causal::CriticalPaths>::flames(a0, a1); } }
pin! { fn f(x: &causet::causal::Diagnosis) { if let causet::causal::Diagnosis { problem: a0, count: a1, example: a2, detail: a3, .. } = x { let _: &(causet::causal::TraceProblem) = a0; let _: &(u64) = a1; let _: &(usize) = a2; let _: &(std::option::Option<std::string::String>) = a3; } } }
pin! { fn f(x: &causet::causal::Disagreement) { if let causet::causal::Disagreement { clock: a0, a: a1, b: a2, rebuilt: a3, recorded: a4, .. } = x { let _: &(causet::causal::ClockKind) = a0; let _: &(causet::causal::ExactEvent) = a1; let _: &(causet::causal::ExactEvent) = a2; let _: &(causet::causal::Relation) = a3; let _: &(causet::causal::Relation) = a4; } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Program { .. } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Parent { .. } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Link { .. } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::LinkStart { .. } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::ChildEnd { .. } = x { } } }
pin! { fn f(x: &causet::causal::EdgeKind) { if let causet::causal::EdgeKind::Local { .. } = x { } } }
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::Start { .. } = x { } } }
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::Recorded { 0: a0, .. } = x { let _: &(u32) = a0; } } }
pin! { fn f(x: &causet::causal::EventKind) { if let causet::causal::EventKind::End { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Program { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Message { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Peer { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdge) { if let causet::causal::ExactEdge::Recovery { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactEdges) { if let causet::causal::ExactEdges { program: a0, message: a1, local: a2, recovery: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Start { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Send { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Receive { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::TimerSet { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::TimerFire { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Persist { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Durable { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Invoke { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Complete { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Local { .. } = x { } } }
pin! { fn f(x: &causet::causal::ExactKind) { if let causet::causal::ExactKind::Other { .. } = x { } } }
use causet::causal::Failures as _;
pin! { fn f(x: &causet::causal::Failures) { if let causet::causal::Failures { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::causal::Failures { <causet::causal::Failures>::new(a0) } }
pin! { fn f(a0: &causet::causal::Failures) { <causet::causal::Failures>::codes(a0); } }
pin! { fn f(a0: &causet::causal::Failures, a1: &causet::store::SpanStore, a2: causet::store::StoredSpan<'_>) { let _: bool = <causet::causal::Failures>::has_failed(a0, a1, a2); } }
use causet::causal::Family as _;
pin! { fn f(x: &causet::causal::Family) { if let causet::causal::Family { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::causal::Family { <causet::causal::Family>::new(a0) } }
pin! { fn f(a0: &causet::causal::Family, a1: usize) { let _: std::option::Option<usize> = <causet::causal::Family>::parent(a0, a1); } }
pin! { fn f(a0: &causet::causal::Family) { let _: &[std::option::Option<u32>] = <causet::causal::Family>::roots(a0); } }
pin! { fn f(a0: &causet::causal::Family) { let _: &causet::store::Lists<u32> = <causet::causal::Family>::by_trace(a0); } }
pin! { fn f(a0: &causet::causal::Family, a1: usize) { let _: &[u32] = <causet::causal::Family>::children(a0, a1); } }
pin! { fn f(x: &causet::causal::Id) { if let causet::causal::Id::Number { 0: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::causal::Id) { if let causet::causal::Id::Text { 0: a0, .. } = x { let _: &(std::boxed::Box<str>) = a0; } } }
pin! { fn f(x: &causet::causal::Lane) { if let causet::causal::Lane { process: a0, incarnation: a1, name: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::string::String) = a2; } } }
use causet::causal::LinksOfTrace as _;
use causet::causal::PathSegment as _;
pin! { fn f(x: &causet::causal::PathSegment) { if let causet::causal::PathSegment { span: a0, from: a1, to: a2, .. } = x { let _: &(usize) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
use causet::causal::Peers as _;
pin! { fn f(x: &causet::causal::Peers) { if let causet::causal::Peers { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore) -> causet::causal::Peers { <causet::causal::Peers>::new(a0) } }
pin! { fn f(a0: &causet::causal::Peers, a1: &causet::store::SpanStore, a2: causet::store::StoredSpan<'_>) { let _: std::option::Option<causet::store::Sym> = <causet::causal::Peers>::named(a0, a1, a2); } }
pin! { fn f(a0: &causet::causal::Peers, a1: &causet::store::SpanStore, a2: &causet::causal::Family, a3: causet::store::StoredSpan<'_>) { let _: std::option::Option<causet::store::Sym> = <causet::causal::Peers>::called(a0, a1, a2, a3); } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Before { .. } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::After { .. } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Concurrent { .. } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Equal { .. } = x { } } }
pin! { fn f(x: &causet::causal::Relation) { if let causet::causal::Relation::Unknown { .. } = x { } } }
pin! { fn f(x: &causet::causal::RelationAnswer) { if let causet::causal::RelationAnswer { relation: a0, rests_on: a1, .. } = x { let _: &(causet::causal::Relation) = a0; let _: &(causet::causal::RestsOn) = a1; } } }
pin! { fn f(x: &causet::causal::RestsOn) { if let causet::causal::RestsOn::Certain { .. } = x { } } }
pin! { fn f(x: &causet::causal::RestsOn) { if let causet::causal::RestsOn::Assumed { .. } = x { } } }
pin! { fn f(x: &causet::causal::ServiceClocks) { if let causet::causal::ServiceClocks { compared: a0, of_starts: a1, of_ends: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f(x: &causet::causal::SpanDisagreement) { if let causet::causal::SpanDisagreement { clock: a0, a: a1, b: a2, recorded: a3, only_if: a4, .. } = x { let _: &(causet::causal::ClockKind) = a0; let _: &(causet::causal::EventId) = a1; let _: &(causet::causal::EventId) = a2; let _: &(causet::causal::Relation) = a3; let _: &(std::option::Option<causet::store::Sym>) = a4; } } }
pin! { fn f(x: &causet::causal::SpanDisagreements) { if let causet::causal::SpanDisagreements { pairs: a0, services: a1, .. } = x { let _: &(std::vec::Vec<causet::causal::SpanDisagreement>) = a0; let _: &(std::collections::BTreeMap<causet::store::Sym, causet::causal::ServiceClocks>) = a1; } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingParent { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateId { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::Cycle { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::NoRoot { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::SeveralRoots { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::NegativeDuration { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::Unended { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::StartsBeforeParent { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::EventOutsideSpan { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingLink { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::InvalidTraceState { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::UnreadableClock { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::ContradictoryClock { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MalformedEvent { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateEvent { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::DuplicateSeq { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::SeqGap { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MissingPeer { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::MisplacedPeer { .. } = x { } } }
pin! { fn f(x: &causet::causal::TraceProblem) { if let causet::causal::TraceProblem::PeerCycle { .. } = x { } } }
pin! { fn f(x: &causet::causal::UnknownPairs) { if let causet::causal::UnknownPairs { unknown: a0, of: a1, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
use causet::causal::critical_path as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: usize) -> std::vec::Vec<causet::causal::PathSegment> { causet::causal::critical_path(a0, a1, a2) } }
use causet::causal::linked_spans as _;
pin! { fn f(a0: &causet::store::SpanStore) -> causet::store::Lists<u32> { causet::causal::linked_spans(a0) } }
use causet::causal::links_of_trace as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: u128) -> causet::causal::LinksOfTrace { causet::causal::links_of_trace(a0, a1) } }
use causet::causal::missing_links as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: impl std::ops::Fn(causet::store::StoredSpan<'_>) -> bool) -> std::option::Option<causet::outcome::ProblemCount> { causet::causal::missing_links(a0, a1) } }
use causet::causal::overview as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline) -> causet::outcome::Analysis { causet::causal::overview(a0, a1) } }
use causet::causal::overview_of as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline, a2: &'_ (dyn std::ops::Fn(causet::store::StoredSpan<'_>) -> bool)) -> causet::outcome::Analysis { causet::causal::overview_of(a0, a1, a2) } }
use causet::causal::self_times as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> std::vec::Vec<u64> { causet::causal::self_times(a0, a1) } }
use causet::causal::timeline as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> std::option::Option<causet::outcome::Timeline> { causet::causal::timeline(a0, a1) } }
use causet::causal::waterfall as _;
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::CausalOutline, a2: causet::causal::LinksOfTrace) -> causet::outcome::Waterfall { causet::causal::waterfall(a0, a1, a2) } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Addresses) { if let causet::collect::Addresses { grpc: a0, http: a1, page: a2, .. } = x { let _: &(std::net::SocketAddr) = a0; let _: &(std::net::SocketAddr) = a1; let _: &(std::net::SocketAddr) = a2; } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterConsistency) { if let causet::collect::ClusterConsistency::Strong { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterConsistency) { if let causet::collect::ClusterConsistency::Eventual { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::ClusterOptions) { if let causet::collect::ClusterOptions { peers: a0, own: a1, route: a2, replicas: a3, quorum: a4, consistency: a5, refuses: a6, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::string::String) = a1; let _: &(causet::collect::Route) = a2; let _: &(usize) = a3; let _: &(usize) = a4; let _: &(causet::collect::ClusterConsistency) = a5; let _: &(bool) = a6; } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::CollectOptions) { if let causet::collect::CollectOptions { addresses: a0, store: a1, largest_request: a2, memory: a3, token: a4, origins: a5, tls: a6, cluster: a7, checks: a8, thresholds: a9, delay: a10, .. } = x { let _: &(causet::collect::Addresses) = a0; let _: &(std::option::Option<causet::collect::StoreOptions>) = a1; let _: &(usize) = a2; let _: &(u64) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::vec::Vec<std::string::String>) = a5; let _: &(std::option::Option<causet::collect::TlsOptions>) = a6; let _: &(std::option::Option<causet::collect::ClusterOptions>) = a7; let _: &(std::vec::Vec<causet::pipeline::CheckOptions>) = a8; let _: &(causet::detect::Settings) = a9; let _: &(std::time::Duration) = a10; } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Memory { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Os { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Durability) { if let causet::collect::Durability::Disk { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::TraceId { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::Service { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::Time { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::Route) { if let causet::collect::Route::ConsistentHash { .. } = x { } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::StoreOptions) { if let causet::collect::StoreOptions { folder: a0, durability: a1, segment_bytes: a2, segment_age: a3, keep_age: a4, keep_bytes: a5, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::collect::Durability) = a1; let _: &(u64) = a2; let _: &(std::time::Duration) = a3; let _: &(std::option::Option<std::time::Duration>) = a4; let _: &(std::option::Option<u64>) = a5; } } }
#[cfg(feature = "collect")] pin! { fn f(x: &causet::collect::TlsOptions) { if let causet::collect::TlsOptions { certificate: a0, key: a1, clients: a2, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(std::path::PathBuf) = a1; let _: &(std::option::Option<std::path::PathBuf>) = a2; } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: impl std::ops::Fn(usize) -> bool) -> causet::compare::Calls { <causet::compare::Calls>::new(a0, a1, a2) } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> std::vec::Vec<causet::outcome::Distinction> { causet::compare::distinctions(a0, a1) } }
pin! { fn f(x: &causet::config::Analyze) { if let causet::config::Analyze { fail_on: a0, detectors: a1, .. } = x { let _: &(std::option::Option<causet::outcome::Severity>) = a0; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, causet::config::DetectorConfig>) = a1; } } }
pin! { fn f(x: &causet::config::Check) { if let causet::config::Check { name: a0, inputs: a1, model: a2, model_option: a3, property: a4, key: a5, shrink: a6, lenient: a7, clock_uncertainty: a8, timeout: a9, max_memory: a10, max_steps: a11, fail_on: a12, .. } = x { let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a0; let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a1; let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a2; let _: &(std::collections::BTreeMap<std::string::String, toml::Spanned<toml::value::Value>>) = a3; let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a4; let _: &(causet::config::KeyOption) = a5; let _: &(causet::config::ShrinkOption) = a6; let _: &(bool) = a7; let _: &(std::option::Option<causet::config::units::ClockDifference>) = a8; let _: &(std::option::Option<causet::config::units::Duration>) = a9; let _: &(std::option::Option<causet::config::units::Size>) = a10; let _: &(std::option::Option<u64>) = a11; let _: &(causet::config::FailOn) = a12; } } }
pin! { fn f(x: &causet::config::Config) { if let causet::config::Config { ignore: a0, traces: a1, analyze: a2, checks: a3, expectations: a4, collect: a5, extract: a6, suppressions: a7, .. } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(causet::config::Traces) = a1; let _: &(std::option::Option<causet::config::Analyze>) = a2; let _: &(std::vec::Vec<causet::config::Check>) = a3; let _: &(std::vec::Vec<causet::config::Expect>) = a4; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, toml::Spanned<toml::value::Value>>) = a5; let _: &(causet::config::Extract) = a6; let _: &(std::vec::Vec<causet::config::Suppress>) = a7; } } }
pin! { fn f(x: &causet::config::Consensus) { if let causet::config::Consensus { candidate: a0, elected: a1, deposed: a2, committed: a3, acknowledged: a4, term: a5, index: a6, node: a7, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(std::option::Option<std::string::String>) = a6; let _: &(std::option::Option<std::string::String>) = a7; } } }
pin! { fn f(x: &causet::config::DetectorConfig) { if let causet::config::DetectorConfig { enabled: a0, severity: a1, thresholds: a2, .. } = x { let _: &(bool) = a0; let _: &(std::option::Option<causet::outcome::Severity>) = a1; let _: &(std::collections::BTreeMap<toml::Spanned<std::string::String>, f64>) = a2; } } }
pin! { fn f(x: &causet::config::Expect) { if let causet::config::Expect { name: a0, that: a1, .. } = x { let _: &(std::option::Option<toml::Spanned<std::string::String>>) = a0; let _: &(toml::Spanned<std::string::String>) = a1; } } }
pin! { fn f(x: &causet::config::Extract) { if let causet::config::Extract { rule_sets: a0, rules: a1, consensus: a2, .. } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(std::vec::Vec<toml::Spanned<causet::config::RuleConfig>>) = a1; let _: &(causet::config::Consensus) = a2; } } }
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Unknown { .. } = x { } } }
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Violated { .. } = x { } } }
pin! { fn f(x: &causet::config::FailOn) { if let causet::config::FailOn::Never { .. } = x { } } }
pin! { fn f(x: &causet::config::Incomplete) { if let causet::config::Incomplete::Fail { .. } = x { } } }
pin! { fn f(x: &causet::config::Incomplete) { if let causet::config::Incomplete::Warn { .. } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::Auto { .. } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::Tuple { .. } = x { } } }
pin! { fn f(x: &causet::config::KeyOption) { if let causet::config::KeyOption::None { .. } = x { } } }
pin! { fn f(x: &causet::config::Loaded) { if let causet::config::Loaded { path: a0, config: a2, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(causet::config::Config) = a2; } } }
pin! { fn f(x: &causet::config::RuleConfig) { if let causet::config::RuleConfig { name: a0, optional: a1, span: a2, service: a3, kind: a4, attributes: a5, f: a6, key: a7, input: a8, output: a9, status: a10, process: a11, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(bool) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<causet::config::SpanKindName>) = a4; let _: &(std::collections::BTreeMap<std::string::String, std::string::String>) = a5; let _: &(std::string::String) = a6; let _: &(std::option::Option<std::string::String>) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::option::Option<std::string::String>) = a9; let _: &(std::option::Option<std::string::String>) = a10; let _: &(std::option::Option<std::string::String>) = a11; } } }
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Off { .. } = x { } } }
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Auto { .. } = x { } } }
pin! { fn f(x: &causet::config::ShrinkOption) { if let causet::config::ShrinkOption::Full { .. } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Internal { .. } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Server { .. } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Client { .. } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Producer { .. } = x { } } }
pin! { fn f(x: &causet::config::SpanKindName) { if let causet::config::SpanKindName::Consumer { .. } = x { } } }
pin! { fn f(x: &causet::config::Suppress) { if let causet::config::Suppress { rule: a0, service: a1, operation: a2, input: a3, reason: a4, until: a5, .. } = x { let _: &(toml::Spanned<std::string::String>) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(toml::Spanned<std::string::String>) = a4; let _: &(std::option::Option<toml::Spanned<toml::value::Value>>) = a5; } } }
pin! { fn f(x: &causet::config::Traces) { if let causet::config::Traces { inputs: a0, incomplete: a1, .. } = x { let _: &(std::vec::Vec<toml::Spanned<std::string::String>>) = a0; let _: &(causet::config::Incomplete) = a1; } } }
use causet::config::units as _;
use causet::config::units::ClockDifference as _;
pin! { fn f(x: &causet::config::units::ClockDifference) { if let causet::config::units::ClockDifference { general: a1, processes: a2, .. } = x { let _: &(std::time::Duration) = a1; let _: &(std::vec::Vec<(std::string::String, std::time::Duration)>) = a2; } } }
use causet::config::units::Duration as _;
pin! { fn f(x: &causet::config::units::Duration) { if let causet::config::units::Duration { value: a1, .. } = x { let _: &(std::time::Duration) = a1; } } }
use causet::config::units::Size as _;
pin! { fn f(x: &causet::config::units::Size) { if let causet::config::units::Size { bytes: a1, .. } = x { let _: &(u64) = a1; } } }
use causet::config::units::duration as _;
pin! { fn f(a0: &str) -> std::result::Result<std::time::Duration, std::string::String> { causet::config::units::duration(a0) } }
use causet::config::units::seconds_in as _;
pin! { fn f(a0: &str) -> std::option::Option<f64> { causet::config::units::seconds_in(a0) } }
use causet::config::units::show_size as _;
pin! { fn f(a0: u64) -> std::string::String { causet::config::units::show_size(a0) } }
use causet::config::units::size as _;
pin! { fn f(a0: &str) -> std::result::Result<u64, std::string::String> { causet::config::units::size(a0) } }
pin! { fn f(x: &causet::detect::ConsensusTerm) { if let causet::detect::ConsensusTerm { id: a0, names: a1, .. } = x { let _: &(&'static str) = a0; let _: &(&'static [&'static str]) = a1; } } }
pin! { fn f(x: &causet::detect::Detector) { if let causet::detect::Detector { entry: a0, thresholds: a1, tally: a2, reference: a3, judge: a4, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(&'static [causet::detect::Threshold]) = a1; let _: &(fn(&causet::detect::View<'_>, &causet::detect::Thresholds) -> causet::detect::Tally) = a2; let _: &(std::option::Option<causet::detect::ReferenceTally>) = a3; let _: &(fn(&causet::detect::Tally, &causet::detect::Tally, &causet::detect::Thresholds) -> std::vec::Vec<causet::outcome::Finding>) = a4; } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: impl std::ops::Fn(usize) -> bool) -> causet::detect::Tallies { <causet::detect::Tallies>::reference(a0, a1, a2) } }
pin! { fn f(x: &causet::detect::Threshold) { if let causet::detect::Threshold { name: a0, default: a1, unit: a2, summary: a3, .. } = x { let _: &(&'static str) = a0; let _: &(f64) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; } } }
pin! { fn f(x: &causet::extract::Extracted) { if let causet::extract::Extracted { history: a0, spans: a1, refused: a2, blind: a3, idle: a4, conflict: a5, .. } = x { let _: &(causet_checkers::history::History) = a0; let _: &(std::vec::Vec<u32>) = a1; let _: &(std::vec::Vec<(usize, std::string::String)>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<(usize, std::string::String, std::string::String)>) = a5; } } }
pin! { fn f(x: &causet::extract::RuleText) { if let causet::extract::RuleText { name: a0, is_optional: a1, span: a2, service: a3, kind: a4, attributes: a5, templates: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a5; let _: &([std::option::Option<std::string::String>; 6]) = a6; } } }
pin! { fn f(x: &causet::formats::Format) { if let causet::formats::Format { entry: a0, writes: a5, loses: a6, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::formats::Writes) = a5; let _: &(&'static [&'static str]) = a6; } } }
pin! { fn f(x: &causet::formats::Ignored) { if let causet::formats::Ignored { logs: a0, metrics: a1, nemesis: a2, duplicates: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::Auto { .. } = x { } } }
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::Tuple { .. } = x { } } }
pin! { fn f(x: &causet::formats::KeyMode) { if let causet::formats::KeyMode::None { .. } = x { } } }
pin! { fn f(x: &causet::formats::Reading) { if let causet::formats::Reading { spans: a0, history: a1, skipped: a2, ignored: a3, sessions: a4, key_mode: a5, log_regex: a6, .. } = x { let _: &(causet::store::StoreBuilder) = a0; let _: &(causet_checkers::history::HistoryBuilder) = a1; let _: &(causet::formats::Skipped) = a2; let _: &(causet::formats::Ignored) = a3; let _: &(causet::formats::KeyMode) = a5; let _: &(std::option::Option<regex::Regex>) = a6; } } }
pin! { fn f(x: &causet::formats::Skip) { if let causet::formats::Skip { position: a0, reason: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Nothing { .. } = x { } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Spans { 0: a0, .. } = x { let _: &(fn(&causet::store::SpanStore, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::History { 0: a0, .. } = x { let _: &(fn(&causet_checkers::history::History, &mut (dyn std::io::Write)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Order { 0: a0, .. } = x { let _: &(fn(&mut (dyn std::iter::Iterator<Item = causet::store::OrderedEvent<'_>>), &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Picture { 0: a0, .. } = x { let _: &(fn(&causet::store::SpanStore, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Graph { 0: a0, .. } = x { let _: &(fn(&causet::store::Drawing, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::Writes) { if let causet::formats::Writes::Flames { 0: a0, .. } = x { let _: &(fn(&causet::store::Flames, &mut (dyn std::io::Write + std::marker::Send)) -> std::io::Result<()>) = a0; } } }
pin! { fn f(x: &causet::formats::export_request::ExportRequest) { if let causet::formats::export_request::ExportRequest { spans: a0, rejected: a1, reason: a2, message: a3, .. } = x { let _: &(causet::store::SpanStore) = a0; let _: &(u64) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::vec::Vec<u8>) = a3; } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Traces { .. } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Metrics { .. } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Signal) { if let causet::formats::export_request::Signal::Logs { .. } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Wire) { if let causet::formats::export_request::Wire::Protobuf { .. } = x { } } }
pin! { fn f(x: &causet::formats::export_request::Wire) { if let causet::formats::export_request::Wire::Json { .. } = x { } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Stdin { .. } = x { } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Memory { name: a0, bytes: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::sync::Arc<[u8]>) = a1; } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::File { path: a0, named: a1, goes_on: a2, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::formats::input::InputPlace) { if let causet::formats::input::InputPlace::Ignored { path: a0, rule: a1, .. } = x { let _: &(std::path::PathBuf) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> std::vec::Vec<usize> { causet::gate::complete::missing_parents(a0, a1) } }
pin! { fn f(x: &causet::gate::judge::Judged) { if let causet::gate::judge::Judged { answer: a0, detail: a1, exemplars: a2, .. } = x { let _: &(causet::outcome::Answer) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a2; } } }
pin! { fn f<'a>(x: &causet::gate::judge::Subject<'a>) { if let causet::gate::judge::Subject { store: a0, graph: a1, findings: a2, violations: a3, missing: a4, .. } = x { let _: &(&'a causet::store::SpanStore) = a0; let _: &(&'a causet::causal::CausalGraph) = a1; let _: &(&'a [causet::outcome::Finding]) = a2; let _: &(std::option::Option<u64>) = a3; let _: &(std::option::Option<&'a [usize]>) = a4; } } }
pin! { fn f(x: &causet::gate::syntax::Node) { if let causet::gate::syntax::Node { at: a0, kind: a1, .. } = x { let _: &(usize) = a0; let _: &(causet::gate::syntax::NodeKind) = a1; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Or { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::And { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Not { 0: a0, .. } = x { let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Compare { 0: a0, 1: a1, 2: a2, .. } = x { let _: &(causet::gate::syntax::Operator) = a0; let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a1; let _: &(std::boxed::Box<causet::gate::syntax::Node>) = a2; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Call { 0: a0, 1: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<causet::gate::syntax::Node>) = a1; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Text { 0: a0, .. } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f(x: &causet::gate::syntax::NodeKind) { if let causet::gate::syntax::NodeKind::Number { 0: a0, 1: a1, .. } = x { let _: &(f64) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Less { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::AtMost { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Greater { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::AtLeast { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Equal { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::NotEqual { .. } = x { } } }
pin! { fn f(x: &causet::gate::syntax::Operator) { if let causet::gate::syntax::Operator::Like { .. } = x { } } }
pin! { fn f(x: &causet::lab::Experiment) { if let causet::lab::Experiment { system: a0, seed: a1, mutant: a2, servers: a3, clients: a4, operations: a5, burst: a6, planned: a7, keys: a8, workload: a9, active_ns: a10, faults: a11, aims: a12, options: a13, .. } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(u64) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(u16) = a3; let _: &(u16) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::sim::PlannedOperation>) = a7; let _: &(u64) = a8; let _: &(&'static causet::node::Workload) = a9; let _: &(u64) = a10; let _: &(causet::lab::FaultChoice) = a11; let _: &(std::vec::Vec<(&'static str, std::string::String)>) = a12; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a13; } } }
pin! { fn f(x: &causet::lab::Exploration) { if let causet::lab::Exploration { system: a0, mutant: a1, options: a2, cluster: a3, workload: a4, operations: a5, seed: a6, steps: a7, crashes: a8, losses: a9, .. } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a2; let _: &(causet::node::Cluster) = a3; let _: &(&'static causet::node::Workload) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(usize) = a7; let _: &(u8) = a8; let _: &(u8) = a9; } } }
pin! { fn f(x: &causet::lab::Explored) { if let causet::lab::Explored { steps: a0, states: a1, runs: a2, returned: a3, complete: a4, found: a5, .. } = x { let _: &(usize) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(bool) = a3; let _: &(bool) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f(x: &causet::lab::FailedSeed) { if let causet::lab::FailedSeed { seed: a0, wrong: a1, .. } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<(causet::lab::JudgedBy, &'static str, std::string::String)>) = a1; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Swarm { .. } = x { } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Kinds { 0: a0, .. } = x { let _: &(causet::lab::Chosen) = a0; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Drawn { 0: a0, 1: a1, .. } = x { let _: &(causet::lab::Chosen) = a0; let _: &(causet::lab::FaultStyle) = a1; } } }
pin! { fn f(x: &causet::lab::FaultChoice) { if let causet::lab::FaultChoice::Windows { 0: a0, 1: a1, .. } = x { let _: &(causet::sim::Schedule) = a0; let _: &(bool) = a1; } } }
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Plain { .. } = x { } } }
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Ambushes { .. } = x { } } }
pin! { fn f(x: &causet::lab::FaultStyle) { if let causet::lab::FaultStyle::Dense { .. } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::History { .. } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::Invariant { .. } = x { } } }
pin! { fn f(x: &causet::lab::JudgedBy) { if let causet::lab::JudgedBy::Liveness { .. } = x { } } }
pin! { fn f(x: &causet::lab::Judgement) { if let causet::lab::Judgement { results: a0, wrong: a1, unjudged: a2, .. } = x { let _: &(std::vec::Vec<causet::outcome::CheckResult>) = a0; let _: &(std::vec::Vec<(causet::lab::JudgedBy, &'static str, std::string::String)>) = a1; let _: &(std::option::Option<std::string::String>) = a2; } } }
pin! { fn f(x: &causet::lab::Performance) { if let causet::lab::Performance { seeds: a0, failed: a1, p99_ns: a2, outage_ns: a3, caught_up_ns: a4, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::option::Option<u64>) = a3; let _: &(std::option::Option<u64>) = a4; } } }
pin! { fn f(x: &causet::lab::Played) { if let causet::lab::Played { steps: a0, judgement: a1, idle: a2, .. } = x { let _: &(std::vec::Vec<causet::outcome::ScriptStep>) = a0; let _: &(causet::lab::Judgement) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; } } }
pin! { fn f(x: &causet::lab::Row) { if let causet::lab::Row { mutant: a0, kills: a1, seeds: a2, events: a3, detail: a4, .. } = x { let _: &(&'static causet::node::Mutant) = a0; let _: &([std::option::Option<u64>; 3]) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::string::String) = a4; } } }
pin! { fn f(x: &causet::lab::Script) { if let causet::lab::Script { system: a0, mutant: a1, cluster: a2, options: a3, progress: a4, beyond: a5, lines: a6, .. } = x { let _: &(&'static (dyn causet::node::System)) = a0; let _: &(std::option::Option<&'static causet::node::Mutant>) = a1; let _: &(causet::node::Cluster) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; let _: &(bool) = a4; let _: &(std::option::Option<std::string::String>) = a5; } } }
pin! { fn f(x: &causet::lab::SearchResult) { if let causet::lab::SearchResult { seeds: a0, events: a1, operations: a2, failures: a3, unknown: a4, unjudged: a5, faults: a6, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<causet::lab::FailedSeed>) = a3; let _: &(std::vec::Vec<u64>) = a4; let _: &(std::option::Option<(u64, std::string::String)>) = a5; let _: &(std::collections::BTreeMap<&'static str, (u64, u64)>) = a6; } } }
pin! { fn f(x: &causet::lab::incidents::Accuracy) { if let causet::lab::incidents::Accuracy { incidents: a0, within: a1, average: a2, reciprocal: a3, reported: a4, searched: a5, quiet_alarms: a6, searched_alarms: a7, thinned: a8, alarms: a9, .. } = x { let _: &(usize) = a0; let _: &([f64; 3]) = a1; let _: &(f64) = a2; let _: &(f64) = a3; let _: &(f64) = a4; let _: &(f64) = a5; let _: &(f64) = a6; let _: &(f64) = a7; let _: &(f64) = a8; let _: &(f64) = a9; } } }
pin! { fn f(x: &causet::lab::incidents::Incident) { if let causet::lab::incidents::Incident { file: a0, system: a1, window_ns: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &([u64; 2]) = a2; } } }
pin! { fn f(x: &causet::lab::incidents::Label) { if let causet::lab::incidents::Label { service: a0, fault: a1, core: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::lab::incidents::Placing) { if let causet::lab::incidents::Placing { place: a0, reported: a1, searched: a2, quiet: a3, quiet_alarms: a4, shuffled: a5, shuffled_alarms: a6, halves: a7, alarms: a8, thinned: a9, .. } = x { let _: &(f64) = a0; let _: &(bool) = a1; let _: &(bool) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(f64) = a9; } } }
pin! { fn f(x: &causet::lab::locate::Trial) { if let causet::lab::locate::Trial { node: a0, is_first: a1, suspects: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(std::vec::Vec<causet::outcome::RootCause>) = a2; } } }
pin! { fn f(x: &causet::lab::truth::Truth) { if let causet::lab::truth::Truth { nodes: a0, windows: a1, operations: a2, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<causet::outcome::FaultWindow>) = a1; let _: &(std::collections::BTreeMap<std::string::String, (i64, std::option::Option<i64>)>) = a2; } } }
pin! { fn f<S, C, W>(x: &causet::node::Algorithm<S, C, W>) { if let causet::node::Algorithm { about: a0, server: a1, client: a2, watch: a3, .. } = x { let _: &(&'static causet::node::SystemInfo) = a0; let _: &(fn(&causet::node::Setup) -> S) = a1; let _: &(fn(&causet::node::Setup) -> C) = a2; let _: &(fn(&causet::node::Setup) -> W) = a3; } } }
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Words { 0: a0, .. } = x { let _: &(&'static [&'static str]) = a0; } } }
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Number { 0: a0, 1: a1, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::node::Allowed) { if let causet::node::Allowed::Time { 0: a0, 1: a1, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::node::Attempt) { if let causet::node::Attempt { server: a0, start_ns: a1, end_ns: a2, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; } } }
pin! { fn f(x: &causet::node::Barrier) { if let causet::node::Barrier { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::node::Broken) { if let causet::node::Broken { invariant: a0, detail: a1, .. } = x { let _: &(&'static str) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::node::ClientOperation) { if let causet::node::ClientOperation { function: a0, key: a1, input: a2, level: a3, .. } = x { let _: &(std::borrow::Cow<'static, str>) = a0; let _: &(std::option::Option<causet_checkers::history::Value>) = a1; let _: &(causet_checkers::history::Value) = a2; let _: &(std::option::Option<std::borrow::Cow<'static, str>>) = a3; } } }
pin! { fn f(x: &causet::node::ClockRules) { if let causet::node::ClockRules { merge_vector: a0, lamport_max: a1, persist: a2, .. } = x { let _: &(bool) = a0; let _: &(bool) = a1; let _: &(bool) = a2; } } }
pin! { fn f(x: &causet::node::Cluster) { if let causet::node::Cluster { members: a0, servers: a1, clients: a2, .. } = x { let _: &(u16) = a0; let _: &(u16) = a1; let _: &(u16) = a2; } } }
pin! { fn f<'a>(x: &causet::node::Draw<'a>) { if let causet::node::Draw { random: a0, client: a1, unique: a2, keys: a3, .. } = x { let _: &(&'a mut causet::node::Random) = a0; let _: &(u16) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Send { to: a0, message: a1, after: a2, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(M) = a1; let _: &(std::option::Option<causet::node::Barrier>) = a2; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::SetTimer { timer: a0, after: a1, .. } = x { let _: &(causet::node::Timer) = a0; let _: &(u64) = a1; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::CancelTimer { 0: a0, .. } = x { let _: &(causet::node::Timer) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Persist { barrier: a0, log: a1, records: a2, replace: a3, .. } = x { let _: &(causet::node::Barrier) = a0; let _: &(causet::node::Part) = a1; let _: &(std::vec::Vec<R>) = a2; let _: &(bool) = a3; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::StoreBlob { barrier: a0, name: a1, bytes: a2, .. } = x { let _: &(causet::node::Barrier) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::vec::Vec<u8>>) = a2; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::LoadBlob { 0: a0, .. } = x { let _: &(std::string::String) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Attempt { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Complete { 0: a0, .. } = x { let _: &(causet::node::Response) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Note { 0: a0, .. } = x { let _: &(causet::node::Note) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Keep { 0: a0, .. } = x { let _: &(causet::node::SpanToken) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Resume { 0: a0, .. } = x { let _: &(causet::node::SpanToken) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::Effect<M, R>) { if let causet::node::Effect::Halt { 0: a0, .. } = x { let _: &(&'static str) = a0; } } }
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Int { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Node { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::node::Field) { if let causet::node::Field::Word { 0: a0, .. } = x { let _: &(&'static str) = a0; } } }
pin! { fn f<'a>(x: &causet::node::Hand<'a>) { if let causet::node::Hand { now: a0, elapsed: a1, uncertainty: a2, span: a3, random: a4, next_barrier: a5, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(causet::node::SpanToken) = a3; let _: &(&'a mut causet::node::Random) = a4; let _: &(&'a mut causet::node::Barrier) = a5; } } }
pin! { fn f(x: &causet::node::Mutant) { if let causet::node::Mutant { id: a0, summary: a1, rule: a2, anomaly: a3, source: a4, witness: a5, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; let _: &(&'static str) = a4; let _: &(&'static str) = a5; } } }
pin! { fn f(x: &causet::node::NoWatch) { if let causet::node::NoWatch { .. } = x { } } }
pin! { fn f(x: &causet::node::NodeId) { if let causet::node::NodeId { 0: a0, .. } = x { let _: &(u16) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Start { 0: a0, .. } = x { let _: &(causet::node::Recovered<R>) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Message { from: a0, message: a1, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(M) = a1; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Timer { 0: a0, .. } = x { let _: &(causet::node::Timer) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Invoke { 0: a0, .. } = x { let _: &(causet::node::ClientOperation) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Durable { 0: a0, .. } = x { let _: &(causet::node::Barrier) = a0; } } }
pin! { fn f<M, R>(x: &causet::node::NodeInput<M, R>) { if let causet::node::NodeInput::Blob { name: a0, bytes: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::vec::Vec<u8>>) = a1; } } }
pin! { fn f(x: &causet::node::Note) { if let causet::node::Note { name: a0, fields: a1, part: a2, .. } = x { let _: &(&'static str) = a0; let _: &(std::vec::Vec<(&'static str, causet::node::Field)>) = a1; let _: &(causet::node::Part) = a2; } } }
pin! { fn f(x: &causet::node::Performed) { if let causet::node::Performed { client: a0, process: a1, operation: a2, call_ns: a3, return_ns: a4, outcome: a5, attempts: a6, span_id: a7, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(std::string::String) = a1; let _: &(causet::node::ClientOperation) = a2; let _: &(u64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(causet::node::Response) = a5; let _: &(std::vec::Vec<causet::node::Attempt>) = a6; let _: &(u64) = a7; } } }
pin! { fn f(x: &causet::node::Promise) { if let causet::node::Promise { model: a0, property: a1, level: a2, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(std::option::Option<&'static str>) = a2; } } }
pin! { fn f(x: &causet::node::Quorum) { if let causet::node::Quorum { voters: a0, outgoing: a1, .. } = x { let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a0; let _: &(std::collections::BTreeSet<causet::node::NodeId>) = a1; } } }
pin! { fn f<R>(x: &causet::node::Recovered<R>) { if let causet::node::Recovered { records: a0, blobs: a1, .. } = x { let _: &(std::vec::Vec<R>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Ok { 0: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Fail { .. } = x { } } }
pin! { fn f(x: &causet::node::Response) { if let causet::node::Response::Unknown { .. } = x { } } }
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Server { .. } = x { } } }
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Client { .. } = x { } } }
pin! { fn f(x: &causet::node::Role) { if let causet::node::Role::Admin { .. } = x { } } }
pin! { fn f(x: &causet::node::Setup) { if let causet::node::Setup { me: a0, cluster: a1, mutant: a2, options: a3, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(causet::node::Cluster) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; } } }
pin! { fn f(x: &causet::node::SpanToken) { if let causet::node::SpanToken { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::node::Stamp) { if let causet::node::Stamp { lamport: a0, vector: a1, .. } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<(u32, u64)>) = a1; } } }
pin! { fn f(x: &causet::node::SystemInfo) { if let causet::node::SystemInfo { entry: a0, paper: a1, servers: a2, promises: a3, options: a4, workloads: a5, invariants: a6, mutants: a7, roles: a8, tolerates: a9, triggers: a10, settles: a11, milestones: a12, promises_with: a13, last_read: a14, clock_rules: a15, reconfigure: a16, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(&'static str) = a1; let _: &(u16) = a2; let _: &(&'static [causet::node::Promise]) = a3; let _: &(&'static [causet::node::SystemOption]) = a4; let _: &(&'static [causet::node::Workload]) = a5; let _: &(&'static [(&'static str, &'static str)]) = a6; let _: &(&'static [&'static causet::node::Mutant]) = a7; let _: &(&'static [(&'static str, &'static str)]) = a8; let _: &(&'static [&'static str]) = a9; let _: &(&'static [&'static str]) = a10; let _: &(&'static [&'static str]) = a11; let _: &(&'static [&'static str]) = a12; let _: &(fn(&[(std::string::String, std::string::String)]) -> std::option::Option<&'static [causet::node::Promise]>) = a13; let _: &(fn(&causet_checkers::history::Value) -> std::option::Option<causet::node::ClientOperation>) = a14; let _: &(fn(std::option::Option<&'static causet::node::Mutant>) -> causet::node::ClockRules) = a15; let _: &(fn(causet::node::Cluster, u64, &mut causet::node::Random) -> std::option::Option<causet::node::ClientOperation>) = a16; } } }
pin! { fn f(x: &causet::node::SystemOption) { if let causet::node::SystemOption { name: a0, summary: a1, default: a2, allowed: a3, tries: a4, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(causet::node::Allowed) = a3; let _: &(&'static [&'static str]) = a4; } } }
pin! { fn f(x: &causet::node::Timer) { if let causet::node::Timer { name: a0, key: a1, part: a2, .. } = x { let _: &(&'static str) = a0; let _: &(u64) = a1; let _: &(causet::node::Part) = a2; } } }
pin! { fn f(x: &causet::node::Workload) { if let causet::node::Workload { id: a0, summary: a1, next: a2, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(fn(&mut causet::node::Draw<'_>) -> causet::node::ClientOperation) = a2; } } }
pin! { fn f(x: &causet::node::codec::Damage) { if let causet::node::codec::Damage::Torn { .. } = x { } } }
pin! { fn f(x: &causet::node::codec::Damage) { if let causet::node::codec::Damage::Corrupt { .. } = x { } } }
pin! { fn f(x: &causet::node::envelope::MessageContext) { if let causet::node::envelope::MessageContext { parent: a0, state: a1, stamp: a2, .. } = x { let _: &(causet::trace_context::TraceParent) = a0; let _: &(std::string::String) = a1; let _: &(causet::node::Stamp) = a2; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Nothing { .. } = x { } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Message { 0: a0, 1: a1, .. } = x { let _: &(&'static str) = a0; let _: &(causet::node::NodeId) = a1; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Timer { 0: a0, .. } = x { let _: &(&'static str) = a0; } } }
pin! { fn f(x: &causet::node::record::EventDetail) { if let causet::node::record::EventDetail::Note { 0: a0, .. } = x { let _: &(std::boxed::Box<causet::node::Note>) = a0; } } }
pin! { fn f(x: &causet::node::record::Incarnation) { if let causet::node::record::Incarnation { node: a0, incarnation: a1, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u32) = a1; } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Start { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Send { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Receive { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::TimerSet { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::TimerFire { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Persist { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Durable { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Invoke { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Complete { .. } = x { } } }
pin! { fn f(x: &causet::node::record::RecordedKind) { if let causet::node::record::RecordedKind::Local { .. } = x { } } }
pin! { fn f(x: &causet::node::record::Recording) { if let causet::node::record::Recording::History { .. } = x { } } }
pin! { fn f(x: &causet::node::record::Recording) { if let causet::node::record::Recording::Full { .. } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Internal { .. } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Server { .. } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Client { .. } = x { } } }
pin! { fn f(x: &causet::node::record::SpanRole) { if let causet::node::record::SpanRole::Consumer { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Analysis) { if let causet::outcome::Analysis { summary: a0, findings: a1, root_causes: a2, compared: a3, steady: a4, changes: a5, tables: a6, trace: a7, .. } = x { let _: &(std::option::Option<causet::outcome::Summary>) = a0; let _: &(std::vec::Vec<causet::outcome::Finding>) = a1; let _: &(std::vec::Vec<causet::outcome::RootCause>) = a2; let _: &(std::option::Option<causet::outcome::Comparison>) = a3; let _: &(bool) = a4; let _: &(std::option::Option<causet::outcome::Changes>) = a5; let _: &(std::option::Option<causet::outcome::Tables>) = a6; let _: &(std::option::Option<causet::outcome::Waterfall>) = a7; } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Holds { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Empty { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Unknown { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Violated { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Answer) { if let causet::outcome::Answer::Error { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Calls { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Errors { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Aspect) { if let causet::outcome::Aspect::Latency { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Bottleneck) { if let causet::outcome::Bottleneck { service: a0, operation: a1, critical_ns: a2, share: a3, slack_ns: a4, twice_as_fast: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(f64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<causet::outcome::Speedup>) = a5; } } }
pin! { fn f(x: &causet::outcome::CallChange) { if let causet::outcome::CallChange { caller: a0, service: a1, operation: a2, kind: a3, severity: a4, changed: a5, calls_ratio: a6, weight: a7, effect: a8, p_value: a9, base: a10, head: a11, example: a12, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(causet::outcome::ChangeKind) = a3; let _: &(std::option::Option<causet::outcome::Severity>) = a4; let _: &(std::vec::Vec<causet::outcome::Aspect>) = a5; let _: &(f64) = a6; let _: &(f64) = a7; let _: &(f64) = a8; let _: &(f64) = a9; let _: &(std::option::Option<causet::outcome::CallStats>) = a10; let _: &(std::option::Option<causet::outcome::CallStats>) = a11; let _: &(causet::outcome::SpanRef) = a12; } } }
pin! { fn f(x: &causet::outcome::CallStats) { if let causet::outcome::CallStats { calls: a0, traces: a1, errors: a2, p50_ns: a3, p95_ns: a4, p99_ns: a5, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; } } }
pin! { fn f(x: &causet::outcome::CausalSummary) { if let causet::outcome::CausalSummary { events: a0, certain_edges: a1, assumed_edges: a2, depth: a3, problems: a4, exact: a5, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::vec::Vec<causet::outcome::ProblemCount>) = a4; let _: &(std::option::Option<causet::outcome::ExactSummary>) = a5; } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::Both { .. } = x { } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::New { .. } = x { } } }
pin! { fn f(x: &causet::outcome::ChangeKind) { if let causet::outcome::ChangeKind::Vanished { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Changes) { if let causet::outcome::Changes { base: a0, head: a1, significant: a2, calls: a3, distinctions: a4, timeline: a5, .. } = x { let _: &(causet::outcome::TimeWindow) = a0; let _: &(causet::outcome::TimeWindow) = a1; let _: &(u64) = a2; let _: &(std::vec::Vec<causet::outcome::CallChange>) = a3; let _: &(std::vec::Vec<causet::outcome::Distinction>) = a4; let _: &(std::option::Option<causet::outcome::Timeline>) = a5; } } }
pin! { fn f(x: &causet::outcome::CheckResult) { if let causet::outcome::CheckResult { check: a0, input: a1, known_as: a2, property: a3, model: a4, answer: a5, counts: a6, operations: a7, pending: a8, partitions: a9, undecided: a10, undecided_counts: a11, undecided_keys: a12, elapsed_ms: a13, fingerprint: a14, cause: a15, counterexamples: a16, measures: a17, levels: a18, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::string::String) = a4; let _: &(causet::outcome::Answer) = a5; let _: &(bool) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(bool) = a11; let _: &(std::vec::Vec<causet::outcome::OperationValue>) = a12; let _: &(f64) = a13; let _: &(std::string::String) = a14; let _: &(std::option::Option<causet::outcome::Unknown>) = a15; let _: &(std::vec::Vec<causet::outcome::Violation>) = a16; let _: &(std::vec::Vec<causet::outcome::Measured>) = a17; let _: &(std::vec::Vec<causet::outcome::LevelAnswer>) = a18; } } }
pin! { fn f<'a>(x: &causet::outcome::Circumstances<'a>) { if let causet::outcome::Circumstances { check: a0, input: a1, known_as: a2, property: a3, model: a4, options: a5, partitions: a6, undecided: a7, elapsed_ms: a8, .. } = x { let _: &(&'a str) = a0; let _: &(&'a str) = a1; let _: &(&'a str) = a2; let _: &(&'a str) = a3; let _: &(&'a str) = a4; let _: &(&'a [(std::string::String, causet_checkers::history::Value)]) = a5; let _: &(u64) = a6; let _: &(&'a [causet_checkers::history::Value]) = a7; let _: &(f64) = a8; } } }
pin! { fn f(x: &causet::outcome::Comparison) { if let causet::outcome::Comparison { reference: a0, suspect: a1, searched: a2, new: a3, .. } = x { let _: &(causet::outcome::TimeWindow) = a0; let _: &(causet::outcome::TimeWindow) = a1; let _: &(bool) = a2; let _: &(f64) = a3; } } }
pin! { fn f(x: &causet::outcome::Concurrent) { if let causet::outcome::Concurrent { with: a0, exact: a1, concurrent: a2, unknown: a3, all_concurrent: a4, all_unknown: a5, before: a6, after: a7, overlapping: a8, .. } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(bool) = a1; let _: &(std::vec::Vec<causet::outcome::SpanEvent>) = a2; let _: &(std::vec::Vec<causet::outcome::SpanEvent>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; } } }
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::Low { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::Medium { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Confidence) { if let causet::outcome::Confidence::High { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Dependency) { if let causet::outcome::Dependency { caller: a0, callee: a1, calls: a2, errors: a3, p50_ns: a4, p99_ns: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; } } }
pin! { fn f<'a>(x: &causet::outcome::Difference<'a>) { if let causet::outcome::Difference { new: a0, gone: a1, changed: a2, .. } = x { let _: &(std::vec::Vec<&'a causet::outcome::Issue>) = a0; let _: &(std::vec::Vec<&'a causet::outcome::Issue>) = a1; let _: &(std::vec::Vec<(&'a causet::outcome::Issue, &'a causet::outcome::Issue)>) = a2; } } }
pin! { fn f(x: &causet::outcome::Distinction) { if let causet::outcome::Distinction { group: a0, service: a1, attribute: a2, value: a3, with: a4, of: a5, others_with: a6, others: a7, .. } = x { let _: &(causet::outcome::TraceGroup) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; } } }
pin! { fn f(x: &causet::outcome::Evidence) { if let causet::outcome::Evidence { name: a0, value: a1, baseline: a2, unit: a3, .. } = x { let _: &(std::string::String) = a0; let _: &(f64) = a1; let _: &(std::option::Option<f64>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f(x: &causet::outcome::Evidenced) { if let causet::outcome::Evidenced { earlier: a0, later: a1, certain: a2, path: a3, .. } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(causet::outcome::SpanEvent) = a1; let _: &(bool) = a2; let _: &(std::vec::Vec<causet::outcome::Step>) = a3; } } }
pin! { fn f(x: &causet::outcome::ExactSummary) { if let causet::outcome::ExactSummary { nodes: a0, incarnations: a1, program_edges: a2, message_edges: a3, local_edges: a4, recovery_edges: a5, unknown_pairs: a6, pairs: a7, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; } } }
pin! { fn f(x: &causet::outcome::Excuse) { if let causet::outcome::Excuse { key: a0, kind: a1, reason: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::ExcuseKind) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::outcome::ExcuseKind) { if let causet::outcome::ExcuseKind::Suppressed { .. } = x { } } }
pin! { fn f(x: &causet::outcome::ExcuseKind) { if let causet::outcome::ExcuseKind::Baseline { .. } = x { } } }
pin! { fn f(x: &causet::outcome::ExhaustiveRun) { if let causet::outcome::ExhaustiveRun { system: a0, mutant: a1, servers: a2, clients: a3, operations: a4, steps: a5, complete: a6, runs: a7, states: a8, found: a9, files: a10, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(bool) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(std::option::Option<causet::outcome::ScriptRun>) = a9; let _: &(std::vec::Vec<std::string::String>) = a10; } } }
pin! { fn f(x: &causet::outcome::Expectation) { if let causet::outcome::Expectation { name: a0, expression: a1, line: a2, answer: a3, detail: a4, exemplars: a5, fingerprint: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(causet::outcome::Answer) = a3; let _: &(std::string::String) = a4; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a5; let _: &(std::string::String) = a6; } } }
pin! { fn f(x: &causet::outcome::Extent) { if let causet::outcome::Extent { traces: a0, spans: a1, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::outcome::FaultDuring) { if let causet::outcome::FaultDuring { window: a0, began_after: a1, ended_after: a2, .. } = x { let _: &(causet::outcome::FaultWindow) = a0; let _: &(std::option::Option<i64>) = a1; let _: &(std::option::Option<i64>) = a2; } } }
pin! { fn f(x: &causet::outcome::FaultSummary) { if let causet::outcome::FaultSummary { kind: a0, windows: a1, activations: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f(x: &causet::outcome::FaultWindow) { if let causet::outcome::FaultWindow { kind: a0, nodes: a1, start_ns: a2, end_ns: a3, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(i64) = a2; let _: &(std::option::Option<i64>) = a3; } } }
pin! { fn f(x: &causet::outcome::FilterFlag) { if let causet::outcome::FilterFlag { flag: a0, value: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::outcome::Filtered) { if let causet::outcome::Filtered { asked: a0, read: a1, matching: a2, context_spans: a3, reference: a4, findings: a5, rows: a6, .. } = x { let _: &(std::vec::Vec<causet::outcome::FilterFlag>) = a0; let _: &(causet::outcome::Extent) = a1; let _: &(causet::outcome::Extent) = a2; let _: &(u64) = a3; let _: &(causet::outcome::Extent) = a4; let _: &(u64) = a5; let _: &(std::collections::BTreeMap<std::string::String, u64>) = a6; } } }
pin! { fn f(x: &causet::outcome::Finding) { if let causet::outcome::Finding { rule: a0, severity: a1, title: a2, span: a3, count: a4, since_ns: a5, cause: a6, exemplars: a7, evidence: a8, fingerprint: a9, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Severity) = a1; let _: &(std::string::String) = a2; let _: &(causet::outcome::SpanRef) = a3; let _: &(u64) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<causet::outcome::SpanRef>) = a6; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a7; let _: &(std::vec::Vec<causet::outcome::Evidence>) = a8; let _: &(std::string::String) = a9; } } }
pin! { fn f(x: &causet::outcome::Gap) { if let causet::outcome::Gap { answer: a0, place: a1, message: a2, .. } = x { let _: &(causet::outcome::Answer) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::outcome::Gate) { if let causet::outcome::Gate { config: a0, expectations: a1, gaps: a2, excuses: a3, warnings: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<causet::outcome::Expectation>) = a1; let _: &(std::vec::Vec<causet::outcome::Gap>) = a2; let _: &(std::vec::Vec<causet::outcome::Excuse>) = a3; let _: &(std::vec::Vec<causet::outcome::Warning>) = a4; } } }
pin! { fn f(x: &causet::outcome::Impact) { if let causet::outcome::Impact { service: a0, operation: a1, failed: a2, traces: a3, explained: a4, share: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(bool) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(f64) = a5; } } }
pin! { fn f(x: &causet::outcome::InputAccount) { if let causet::outcome::InputAccount { path: a0, state: a1, ignored_by: a2, format: a3, bytes: a4, spans: a5, operations: a6, skipped: a7, ignored: a8, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::InputState) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::string::String) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(causet::formats::Skipped) = a7; let _: &(causet::formats::Ignored) = a8; } } }
pin! { fn f(x: &causet::outcome::InputError) { if let causet::outcome::InputError { path: a0, position: a1, message: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Read { .. } = x { } } }
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Ignored { .. } = x { } } }
pin! { fn f(x: &causet::outcome::InputState) { if let causet::outcome::InputState::Unreadable { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Interval) { if let causet::outcome::Interval { traces: a0, failed: a1, p50_ns: a2, p95_ns: a3, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::option::Option<u64>) = a3; } } }
pin! { fn f(x: &causet::outcome::Issue) { if let causet::outcome::Issue { kind: a0, rule: a1, check: a2, place: a3, severity: a4, fingerprint: a5, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::option::Option<causet::outcome::Severity>) = a4; let _: &(std::string::String) = a5; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Simulation { 0: a0, .. } = x { let _: &(causet::outcome::Simulation) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Search { 0: a0, .. } = x { let _: &(causet::outcome::SeedSearch) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Mutants { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::outcome::MutantRow>) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Script { 0: a0, .. } = x { let _: &(causet::outcome::ScriptRun) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Exhaustive { 0: a0, .. } = x { let _: &(causet::outcome::ExhaustiveRun) = a0; } } }
pin! { fn f(x: &causet::outcome::LabReport) { if let causet::outcome::LabReport::Sweep { 0: a0, .. } = x { let _: &(causet::outcome::Sweep) = a0; } } }
pin! { fn f(x: &causet::outcome::LevelAnswer) { if let causet::outcome::LevelAnswer { level: a0, answer: a1, is_limit: a2, weaker: a3, measures: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Answer) = a1; let _: &(bool) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::vec::Vec<causet::outcome::Measured>) = a4; } } }
pin! { fn f(x: &causet::outcome::LinkDirection) { if let causet::outcome::LinkDirection::To { .. } = x { } } }
pin! { fn f(x: &causet::outcome::LinkDirection) { if let causet::outcome::LinkDirection::From { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Measured) { if let causet::outcome::Measured { name: a0, value: a1, unit: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(i64) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::outcome::MutantRow) { if let causet::outcome::MutantRow { system: a0, mutant: a1, witness: a2, found: a3, history: a4, invariant: a5, liveness: a6, seeds: a7, events: a8, cpu_ms: a9, detail: a10, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<bool>) = a2; let _: &(bool) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(f64) = a9; let _: &(std::string::String) = a10; } } }
pin! { fn f(x: &causet::outcome::OperationStats) { if let causet::outcome::OperationStats { service: a0, operation: a1, count: a2, rate: a3, errors: a4, p50_ns: a5, p90_ns: a6, p99_ns: a7, max_ns: a8, self_total_ns: a9, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(std::option::Option<f64>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Ok { .. } = x { } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Info { .. } = x { } } }
pin! { fn f(x: &causet::outcome::OperationStatus) { if let causet::outcome::OperationStatus::Fail { .. } = x { } } }
pin! { fn f(x: &causet::outcome::OperationValue) { if let causet::outcome::OperationValue { 0: a0, .. } = x { let _: &(causet_checkers::history::Value) = a0; } } }
pin! { fn f(x: &causet::outcome::Order) { if let causet::outcome::Order::Pair { 0: a0, .. } = x { let _: &(causet::outcome::Pair) = a0; } } }
pin! { fn f(x: &causet::outcome::Order) { if let causet::outcome::Order::Concurrent { 0: a0, .. } = x { let _: &(causet::outcome::Concurrent) = a0; } } }
pin! { fn f(x: &causet::outcome::Pair) { if let causet::outcome::Pair { from: a0, to: a1, relation: a2, certain: a3, exact: a4, facts: a5, .. } = x { let _: &(causet::outcome::SpanEvent) = a0; let _: &(causet::outcome::SpanEvent) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<bool>) = a3; let _: &(bool) = a4; let _: &(std::vec::Vec<causet::outcome::Evidenced>) = a5; } } }
pin! { fn f(x: &causet::outcome::PathStep) { if let causet::outcome::PathStep { span: a0, self_ns: a1, share: a2, .. } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(u64) = a1; let _: &(f64) = a2; } } }
pin! { fn f(x: &causet::outcome::Place) { if let causet::outcome::Place { input: a0, position: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(causet::outcome::Position) = a1; } } }
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Line { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Byte { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::Position) { if let causet::outcome::Position::Row { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::outcome::ProblemCount) { if let causet::outcome::ProblemCount { id: a0, summary: a1, count: a2, span: a3, detail: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(causet::outcome::SpanRef) = a3; let _: &(std::option::Option<std::string::String>) = a4; } } }
pin! { fn f(x: &causet::outcome::Reason) { if let causet::outcome::Reason { kind: a0, from: a1, to: a2, text: a3, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::string::String) = a3; } } }
pin! { fn f(x: &causet::outcome::Report) { if let causet::outcome::Report { command: a0, cause: a1, errors: a2, inputs: a3, results: a4, analysis: a5, fail_on: a6, filtered: a7, diff: a8, order: a9, lab: a10, gate: a11, next: a12, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<causet::outcome::Unknown>) = a1; let _: &(std::vec::Vec<causet::outcome::InputError>) = a2; let _: &(std::vec::Vec<causet::outcome::InputAccount>) = a3; let _: &(std::vec::Vec<causet::outcome::CheckResult>) = a4; let _: &(causet::outcome::Analysis) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; let _: &(std::option::Option<causet::outcome::Filtered>) = a7; let _: &(std::option::Option<causet::outcome::Changes>) = a8; let _: &(std::option::Option<causet::outcome::Order>) = a9; let _: &(std::option::Option<causet::outcome::LabReport>) = a10; let _: &(std::option::Option<causet::outcome::Gate>) = a11; let _: &(std::vec::Vec<std::string::String>) = a12; } } }
pin! { fn f(x: &causet::outcome::RootCause) { if let causet::outcome::RootCause { rank: a0, service: a1, operation: a2, instance: a3, connection: a4, host: a5, score: a6, confidence: a7, fault: a8, reason: a9, onset_ns: a10, impact: a11, waiting: a12, exemplars: a13, evidence: a14, .. } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(std::option::Option<std::string::String>) = a3; let _: &(std::option::Option<std::string::String>) = a4; let _: &(std::option::Option<std::string::String>) = a5; let _: &(f64) = a6; let _: &(causet::outcome::Confidence) = a7; let _: &(std::option::Option<std::string::String>) = a8; let _: &(std::string::String) = a9; let _: &(std::option::Option<u64>) = a10; let _: &(std::option::Option<causet::outcome::Impact>) = a11; let _: &(std::vec::Vec<std::string::String>) = a12; let _: &(std::vec::Vec<causet::outcome::SpanRef>) = a13; let _: &(std::vec::Vec<causet::outcome::Evidence>) = a14; } } }
pin! { fn f(x: &causet::outcome::RunFailure) { if let causet::outcome::RunFailure { by: a0, property: a1, detail: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::outcome::ScriptRun) { if let causet::outcome::ScriptRun { system: a0, mutant: a1, steps: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(std::vec::Vec<causet::outcome::ScriptStep>) = a2; } } }
pin! { fn f(x: &causet::outcome::ScriptStep) { if let causet::outcome::ScriptStep { line: a0, events: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; } } }
pin! { fn f(x: &causet::outcome::SeedFailure) { if let causet::outcome::SeedFailure { seed: a0, wrong: a1, .. } = x { let _: &(u64) = a0; let _: &(std::vec::Vec<causet::outcome::RunFailure>) = a1; } } }
pin! { fn f(x: &causet::outcome::SeedSearch) { if let causet::outcome::SeedSearch { system: a0, mutant: a1, seeds: a2, events: a3, operations: a4, failed: a5, failures: a6, unknown: a7, unjudged: a8, faults: a9, files: a10, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::vec::Vec<causet::outcome::SeedFailure>) = a6; let _: &(std::vec::Vec<u64>) = a7; let _: &(std::option::Option<causet::outcome::Unjudged>) = a8; let _: &(std::vec::Vec<causet::outcome::FaultSummary>) = a9; let _: &(std::vec::Vec<std::string::String>) = a10; } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Low { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Medium { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::High { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Severity) { if let causet::outcome::Severity::Critical { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Simulation) { if let causet::outcome::Simulation { system: a0, seed: a1, mutant: a2, servers: a3, clients: a4, events: a5, messages: a6, virtual_ns: a7, ok: a8, failed: a9, unknown: a10, faults: a11, story: a12, wrong: a13, unjudged: a14, files: a15, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(std::vec::Vec<causet::outcome::FaultSummary>) = a11; let _: &(std::vec::Vec<causet::outcome::StoryLine>) = a12; let _: &(std::vec::Vec<causet::outcome::RunFailure>) = a13; let _: &(std::option::Option<std::string::String>) = a14; let _: &(std::vec::Vec<std::string::String>) = a15; } } }
pin! { fn f(x: &causet::outcome::SlowTrace) { if let causet::outcome::SlowTrace { trace_id: a0, prefix: a1, root: a2, duration_ns: a3, root_ns: a4, spans: a5, errors: a6, critical_path: a7, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::SpanRef) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::outcome::PathStep>) = a7; } } }
pin! { fn f(x: &causet::outcome::SpanEvent) { if let causet::outcome::SpanEvent { span: a0, event: a1, time_ns: a2, .. } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; } } }
pin! { fn f(x: &causet::outcome::SpanRef) { if let causet::outcome::SpanRef { trace_id: a0, span_id: a1, service: a2, operation: a3, place: a4, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::string::String) = a3; let _: &(std::option::Option<causet::outcome::Place>) = a4; } } }
pin! { fn f(x: &causet::outcome::Speedup) { if let causet::outcome::Speedup { root_service: a0, root_operation: a1, p95_ns: a2, faster_p95_ns: a3, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f(x: &causet::outcome::Step) { if let causet::outcome::Step { edge: a0, certain: a1, place: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(bool) = a1; let _: &(causet::outcome::SpanEvent) = a2; } } }
pin! { fn f(x: &causet::outcome::StoryLine) { if let causet::outcome::StoryLine { time_ns: a0, node: a1, text: a2, fault: a3, .. } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(bool) = a3; } } }
pin! { fn f(x: &causet::outcome::Summary) { if let causet::outcome::Summary { spans: a0, traces: a1, services: a2, operations: a3, errors: a4, start_ns: a5, end_ns: a6, timed: a7, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(bool) = a7; } } }
pin! { fn f(x: &causet::outcome::Sweep) { if let causet::outcome::Sweep { system: a0, option: a1, rows: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; let _: &(std::vec::Vec<causet::outcome::SweepRow>) = a2; } } }
pin! { fn f(x: &causet::outcome::SweepRow) { if let causet::outcome::SweepRow { value: a0, fault: a1, seeds: a2, failed: a3, p99_ns: a4, outage_ns: a5, caught_up_ns: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(std::option::Option<u64>) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(std::option::Option<u64>) = a6; } } }
pin! { fn f(x: &causet::outcome::Tables) { if let causet::outcome::Tables { operations: a0, self_total_ns: a1, dependencies: a2, critical_path: a3, distinctions: a4, timeline: a5, slowest: a6, causal: a7, .. } = x { let _: &(std::vec::Vec<causet::outcome::OperationStats>) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<causet::outcome::Dependency>) = a2; let _: &(std::vec::Vec<causet::outcome::Bottleneck>) = a3; let _: &(std::vec::Vec<causet::outcome::Distinction>) = a4; let _: &(std::option::Option<causet::outcome::Timeline>) = a5; let _: &(std::vec::Vec<causet::outcome::SlowTrace>) = a6; let _: &(causet::outcome::CausalSummary) = a7; } } }
pin! { fn f(x: &causet::outcome::TimeWindow) { if let causet::outcome::TimeWindow { traces: a0, start_ns: a1, end_ns: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(u64) = a2; } } }
pin! { fn f(x: &causet::outcome::Timeline) { if let causet::outcome::Timeline { start_ns: a0, step_ns: a1, intervals: a2, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; let _: &(std::vec::Vec<causet::outcome::Interval>) = a2; } } }
pin! { fn f(x: &causet::outcome::TraceGroup) { if let causet::outcome::TraceGroup::Slow { .. } = x { } } }
pin! { fn f(x: &causet::outcome::TraceGroup) { if let causet::outcome::TraceGroup::Failed { .. } = x { } } }
pin! { fn f(x: &causet::outcome::Unjudged) { if let causet::outcome::Unjudged { seeds: a0, reason: a1, .. } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::outcome::Unknown) { if let causet::outcome::Unknown { kind: a0, detail: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::outcome::ViolatingOperation) { if let causet::outcome::ViolatingOperation { index: a0, process: a1, function: a2, key: a3, input: a4, output: a5, call: a6, ret: a7, call_ns: a8, return_ns: a9, status: a10, span_id: a11, place: a12, .. } = x { let _: &(u64) = a0; let _: &(std::string::String) = a1; let _: &(std::string::String) = a2; let _: &(std::option::Option<causet::outcome::OperationValue>) = a3; let _: &(causet::outcome::OperationValue) = a4; let _: &(causet::outcome::OperationValue) = a5; let _: &(i64) = a6; let _: &(std::option::Option<i64>) = a7; let _: &(std::option::Option<i64>) = a8; let _: &(std::option::Option<i64>) = a9; let _: &(causet::outcome::OperationStatus) = a10; let _: &(std::option::Option<std::string::String>) = a11; let _: &(std::option::Option<causet::outcome::Place>) = a12; } } }
pin! { fn f(x: &causet::outcome::Violation) { if let causet::outcome::Violation { partition: a0, minimal: a1, failed_at: a2, states: a3, operations: a4, because: a5, fingerprint: a6, faults: a7, .. } = x { let _: &(std::option::Option<causet::outcome::OperationValue>) = a0; let _: &(bool) = a1; let _: &(std::option::Option<u64>) = a2; let _: &(std::vec::Vec<std::string::String>) = a3; let _: &(std::vec::Vec<causet::outcome::ViolatingOperation>) = a4; let _: &(std::vec::Vec<causet::outcome::Reason>) = a5; let _: &(std::string::String) = a6; let _: &(std::vec::Vec<causet::outcome::FaultDuring>) = a7; } } }
pin! { fn f(x: &causet::outcome::Warning) { if let causet::outcome::Warning { place: a0, message: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::string::String) = a1; } } }
pin! { fn f(x: &causet::outcome::Waterfall) { if let causet::outcome::Waterfall { trace_id: a0, start_ns: a1, end_ns: a2, duration_ns: a3, root_ns: a4, spans_total: a5, errors: a6, rows: a7, critical_path: a8, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(std::vec::Vec<causet::outcome::WaterfallRow>) = a7; let _: &(std::vec::Vec<causet::outcome::PathStep>) = a8; } } }
pin! { fn f(x: &causet::outcome::WaterfallLink) { if let causet::outcome::WaterfallLink { direction: a0, trace_id: a1, other: a2, present: a3, .. } = x { let _: &(causet::outcome::LinkDirection) = a0; let _: &(std::string::String) = a1; let _: &(causet::outcome::SpanRef) = a2; let _: &(bool) = a3; } } }
pin! { fn f(x: &causet::outcome::WaterfallRow) { if let causet::outcome::WaterfallRow { span: a0, parent_id: a1, has_parent: a2, in_cycle: a3, depth: a4, kind: a5, start_ns: a6, end_ns: a7, offset_ns: a8, duration_ns: a9, self_ns: a10, critical_ns: a11, critical: a12, error: a13, message: a14, events: a15, links: a16, .. } = x { let _: &(causet::outcome::SpanRef) = a0; let _: &(std::option::Option<std::string::String>) = a1; let _: &(bool) = a2; let _: &(bool) = a3; let _: &(u64) = a4; let _: &(std::string::String) = a5; let _: &(u64) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(i64) = a8; let _: &(u64) = a9; let _: &(u64) = a10; let _: &(u64) = a11; let _: &(std::vec::Vec<(u64, u64)>) = a12; let _: &(bool) = a13; let _: &(std::string::String) = a14; let _: &(u64) = a15; let _: &(std::vec::Vec<causet::outcome::WaterfallLink>) = a16; } } }
pin! { fn f(x: &causet::pipeline::AnalyzeOptions) { if let causet::pipeline::AnalyzeOptions { filter: a0, thresholds: a1, reference: a2, normal: a3, calls: a4, search: a5, fail_on: a6, .. } = x { let _: &(causet::pipeline::Filter) = a0; let _: &(causet::detect::Settings) = a1; let _: &(std::option::Option<causet::detect::Tallies>) = a2; let _: &(std::option::Option<causet::root_cause::Traffic>) = a3; let _: &(std::option::Option<causet::compare::Calls>) = a4; let _: &(bool) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; } } }
pin! { fn f(x: &causet::pipeline::BaselineUpdate) { if let causet::pipeline::BaselineUpdate { entries: a0, new: a1, gone: a2, .. } = x { let _: &(usize) = a0; let _: &(std::vec::Vec<causet::outcome::Issue>) = a1; let _: &(std::vec::Vec<causet::outcome::Issue>) = a2; } } }
pin! { fn f(x: &causet::pipeline::CheckOptions) { if let causet::pipeline::CheckOptions { model: a0, model_options: a1, properties: a2, shrink: a3, fail_fast: a4, lenient: a5, steps: a6, bytes: a7, order: a8, timeout: a9, rules: a10, fail_on: a11, name: a12, folder: a13, .. } = x { let _: &(std::option::Option<std::string::String>) = a0; let _: &(std::vec::Vec<(std::string::String, causet_checkers::history::Value)>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(causet_checkers::Shrink) = a3; let _: &(bool) = a4; let _: &(bool) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(std::option::Option<u64>) = a7; let _: &(causet::pipeline::OperationOrder) = a8; let _: &(std::option::Option<std::time::Duration>) = a9; let _: &(std::sync::Arc<std::vec::Vec<causet::extract::Rule>>) = a10; let _: &(causet::config::FailOn) = a11; let _: &(std::string::String) = a12; let _: &(std::path::PathBuf) = a13; } } }
pin! { fn f(x: &causet::pipeline::Demonstration) { if let causet::pipeline::Demonstration { seed: a0, report: a1, why: a2, .. } = x { let _: &(u64) = a0; let _: &(causet::outcome::Report) = a1; let _: &(std::string::String) = a2; } } }
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Begun { .. } = x { } } }
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Bytes { 0: a0, 1: a1, .. } = x { let _: &(u64) = a0; let _: &(std::option::Option<u64>) = a1; } } }
pin! { fn f(x: &causet::pipeline::Done) { if let causet::pipeline::Done::Items { 0: a0, 1: a1, .. } = x { let _: &(u64) = a0; let _: &(u64) = a1; } } }
pin! { fn f(x: &causet::pipeline::Filter) { if let causet::pipeline::Filter { trace: a0, services: a1, operations: a2, since: a3, until: a4, reference: a5, .. } = x { let _: &(std::option::Option<causet::pipeline::TracePrefix>) = a0; let _: &(std::vec::Vec<std::string::String>) = a1; let _: &(std::vec::Vec<std::string::String>) = a2; let _: &(std::option::Option<causet::pipeline::Moment>) = a3; let _: &(std::option::Option<causet::pipeline::Moment>) = a4; let _: &(std::option::Option<(causet::pipeline::Moment, causet::pipeline::Moment)>) = a5; } } }
pin! { fn f(x: &causet::pipeline::Inputs) { if let causet::pipeline::Inputs { paths: a0, format: a1, keys: a2, log_regex: a3, strict: a4, ignore: a5, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::option::Option<&'static causet::formats::Format>) = a1; let _: &(causet::formats::KeyMode) = a2; let _: &(std::option::Option<regex::Regex>) = a3; let _: &(bool) = a4; let _: &(causet::formats::input::IgnoreRules) = a5; } } }
pin! { fn f(x: &causet::pipeline::Limits) { if let causet::pipeline::Limits { timeout: a0, memory: a1, machine: a2, .. } = x { let _: &(std::option::Option<std::time::Duration>) = a0; let _: &(std::option::Option<u64>) = a1; let _: &(std::option::Option<u64>) = a2; } } }
pin! { fn f(x: &causet::pipeline::Moment) { if let causet::pipeline::Moment::At { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::pipeline::Moment) { if let causet::pipeline::Moment::Before { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::Times { 0: a0, .. } = x { let _: &(causet_checkers::Clocks) = a0; } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::MeasuredTimes { .. } = x { } } }
pin! { fn f(x: &causet::pipeline::OperationOrder) { if let causet::pipeline::OperationOrder::Causal { .. } = x { } } }
pin! { fn f(x: &causet::pipeline::OrderQuestion) { if let causet::pipeline::OrderQuestion::Pair { 0: a0, 1: a1, .. } = x { let _: &(causet::pipeline::SpanName) = a0; let _: &(causet::pipeline::SpanName) = a1; } } }
pin! { fn f(x: &causet::pipeline::OrderQuestion) { if let causet::pipeline::OrderQuestion::ConcurrentWith { 0: a0, .. } = x { let _: &(causet::pipeline::SpanName) = a0; } } }
pin! { fn f(x: &causet::pipeline::Plan) { if let causet::pipeline::Plan { loaded: a0, checks: a1, expectations: a2, suppressions: a3, baseline: a4, thresholds: a5, fail_on: a6, ignore: a7, .. } = x { let _: &(causet::config::Loaded) = a0; let _: &(std::vec::Vec<causet::pipeline::CheckOptions>) = a1; let _: &(std::vec::Vec<causet::pipeline::PlannedExpectation>) = a2; let _: &(std::vec::Vec<causet::gate::suppress::Suppression>) = a3; let _: &(std::option::Option<causet::gate::baseline::KnownIssues>) = a4; let _: &(causet::detect::Settings) = a5; let _: &(std::option::Option<causet::outcome::Severity>) = a6; let _: &(causet::formats::input::IgnoreRules) = a7; } } }
pin! { fn f(x: &causet::pipeline::PlannedExpectation) { if let causet::pipeline::PlannedExpectation { name: a0, line: a1, that: a2, .. } = x { let _: &(std::string::String) = a0; let _: &(u64) = a1; let _: &(causet::gate::Expression) = a2; } } }
pin! { fn f(x: &causet::pipeline::SimulateOptions) { if let causet::pipeline::SimulateOptions { shrink: a0, out: a1, .. } = x { let _: &(bool) = a0; let _: &(std::option::Option<std::path::PathBuf>) = a1; } } }
pin! { fn f(a0: &causet::config::units::ClockDifference) -> causet_checkers::Clocks { causet::pipeline::clocks_within(a0) } }
pin! { fn f(x: &causet::registry::Entry) { if let causet::registry::Entry { id: a0, summary: a1, documentation: a2, example: a3, .. } = x { let _: &(&'static str) = a0; let _: &(&'static str) = a1; let _: &(&'static str) = a2; let _: &(&'static str) = a3; } } }
pin! { fn f(x: &causet::report::Look) { if let causet::report::Look { width: a0, height: a1, limit: a2, waterfall: a3, verbosity: a4, rules: a5, .. } = x { let _: &(usize) = a0; let _: &(std::option::Option<u16>) = a1; let _: &(std::option::Option<usize>) = a2; let _: &(std::option::Option<usize>) = a3; let _: &(i8) = a4; let _: &(fn() -> std::vec::Vec<causet::registry::Entry>) = a5; } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Text { .. } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Json { .. } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Markup { .. } = x { } } }
pin! { fn f(x: &causet::report::Syntax) { if let causet::report::Syntax::Commands { .. } = x { } } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family) -> causet::root_cause::Traffic { <causet::root_cause::Traffic>::new(a0, a1) } }
pin! { fn f<const N: usize>(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: impl std::ops::Fn(usize) -> std::option::Option<usize>) -> [causet::root_cause::Traffic; N] { <causet::root_cause::Traffic>::split::<N>(a0, a1, a2) } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: std::option::Option<&causet::root_cause::Traffic>, a3: &mut causet::outcome::Analysis) { causet::root_cause::compare(a0, a1, a2, a3) } }
pin! { fn f(a0: &causet::store::SpanStore, a1: &causet::causal::Family, a2: &[std::option::Option<u64>]) -> std::vec::Vec<causet::outcome::RootCause> { causet::root_cause::search(a0, a1, a2) } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Wipe { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Jump { 0: a0, 1: a1, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(i64) = a1; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Rot { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::RotBlob { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::LoseSent { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Restart { 0: a0, .. } = x { let _: &(causet::node::NodeId) = a0; } } }
pin! { fn f(x: &causet::sim::Act) { if let causet::sim::Act::Reconfigure { .. } = x { } } }
pin! { fn f(x: &causet::sim::Cue) { if let causet::sim::Cue { note: a0, node: a1, count: a2, after: a3, lag_ns: a4, latest_ns: a5, named: a6, .. } = x { let _: &(std::string::String) = a0; let _: &(std::option::Option<causet::node::NodeId>) = a1; let _: &(u64) = a2; let _: &(std::option::Option<causet::sim::WindowId>) = a3; let _: &(u64) = a4; let _: &(std::option::Option<u64>) = a5; let _: &(bool) = a6; } } }
pin! { fn f(x: &causet::sim::Disk) { if let causet::sim::Disk { busy_until: a5, .. } = x { let _: &(u64) = a5; } } }
pin! { fn f(x: &causet::sim::DiskCondition) { if let causet::sim::DiskCondition { lying: a0, tearing: a1, scattering: a2, failing: a3, misdirecting: a4, full: a5, slow: a6, .. } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<causet::sim::WindowId>) = a2; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a3; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a4; let _: &(std::option::Option<causet::sim::WindowId>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a6; } } }
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Done { .. } = x { } } }
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Time { .. } = x { } } }
pin! { fn f(x: &causet::sim::End) { if let causet::sim::End::Events { .. } = x { } } }
pin! { fn f<'a>(x: &causet::sim::FaultPlan<'a>) { if let causet::sim::FaultPlan { fault: a0, cluster: a1, random: a2, from_ns: a3, until_ns: a4, triggers: a5, amount: a6, windows: a7, .. } = x { let _: &(&'static str) = a0; let _: &(causet::node::Cluster) = a1; let _: &(&'a mut causet::node::Random) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(&'a [&'static str]) = a5; let _: &(f64) = a6; let _: &(std::vec::Vec<causet::sim::Window>) = a7; } } }
pin! { fn f(x: &causet::sim::LinkState) { if let causet::sim::LinkState { cut: a0, clogged: a1, drop: a2, duplicate: a3, reorder: a4, delay: a5, largest: a6, .. } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a2; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a3; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a4; let _: &(std::option::Option<(causet::sim::WindowId, u64)>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, usize)>) = a6; } } }
pin! { fn f(x: &causet::sim::Load) { if let causet::sim::Load::Drawn { workload: a0, keys: a1, operations: a2, burst: a3, .. } = x { let _: &(causet::node::Workload) = a0; let _: &(u64) = a1; let _: &(u64) = a2; let _: &(u64) = a3; } } }
pin! { fn f(x: &causet::sim::Load) { if let causet::sim::Load::Planned { 0: a0, .. } = x { let _: &(std::vec::Vec<causet::sim::PlannedOperation>) = a0; } } }
pin! { fn f(x: &causet::sim::NodeCondition) { if let causet::sim::NodeCondition { down: a0, paused: a1, slow: a2, disk: a3, clock_offset: a4, clock_error: a5, clock_rate: a6, .. } = x { let _: &(std::option::Option<causet::sim::WindowId>) = a0; let _: &(std::option::Option<causet::sim::WindowId>) = a1; let _: &(std::option::Option<(causet::sim::WindowId, u64)>) = a2; let _: &(causet::sim::DiskCondition) = a3; let _: &(std::option::Option<(causet::sim::WindowId, i64)>) = a4; let _: &(std::option::Option<(causet::sim::WindowId, i64)>) = a5; let _: &(std::option::Option<(causet::sim::WindowId, f64)>) = a6; } } }
pin! { fn f(x: &causet::sim::PlannedOperation) { if let causet::sim::PlannedOperation { client: a0, at_ns: a1, operation: a2, .. } = x { let _: &(causet::node::NodeId) = a0; let _: &(u64) = a1; let _: &(causet::node::ClientOperation) = a2; } } }
pin! { fn f(x: &causet::sim::Run) { if let causet::sim::Run { end: a0, observed: a1, faults: a2, story: a3, events: a4, messages: a5, ending_ns: a6, ended_ns: a7, recoveries: a8, .. } = x { let _: &(causet::sim::End) = a0; let _: &(std::vec::Vec<(u64, causet::node::NodeId, causet::node::Note)>) = a3; let _: &(u64) = a4; let _: &(u64) = a5; let _: &(std::option::Option<u64>) = a6; let _: &(u64) = a7; let _: &(std::vec::Vec<u64>) = a8; } } }
pin! { fn f(x: &causet::sim::Schedule) { if let causet::sim::Schedule { windows: a0, .. } = x { let _: &(std::vec::Vec<causet::sim::Window>) = a0; } } }
pin! { fn f(x: &causet::sim::SimConfig) { if let causet::sim::SimConfig { cluster: a0, seed: a1, mutant: a2, options: a3, load: a4, active_ns: a5, settle_ns: a6, schedule: a7, recording: a8, most_events: a9, measures_recovery: a10, .. } = x { let _: &(causet::node::Cluster) = a0; let _: &(u64) = a1; let _: &(std::option::Option<&'static causet::node::Mutant>) = a2; let _: &(std::vec::Vec<(std::string::String, std::string::String)>) = a3; let _: &(causet::sim::Load) = a4; let _: &(u64) = a5; let _: &(u64) = a6; let _: &(causet::sim::Schedule) = a7; let _: &(causet::sim::Recording) = a8; let _: &(u64) = a9; let _: &(bool) = a10; } } }
pin! { fn f(x: &causet::sim::When) { if let causet::sim::When::At { 0: a0, .. } = x { let _: &(u64) = a0; } } }
pin! { fn f(x: &causet::sim::When) { if let causet::sim::When::On { 0: a0, .. } = x { let _: &(causet::sim::Cue) = a0; } } }
pin! { fn f(x: &causet::sim::Window) { if let causet::sim::Window { fault: a0, nodes: a1, role: a2, when: a3, duration_ns: a4, amount: a5, .. } = x { let _: &(&'static str) = a0; let _: &(std::vec::Vec<causet::node::NodeId>) = a1; let _: &(std::option::Option<std::string::String>) = a2; let _: &(causet::sim::When) = a3; let _: &(u64) = a4; let _: &(f64) = a5; } } }
pin! { fn f(x: &causet::sim::faults::Fault) { if let causet::sim::faults::Fault { entry: a0, knob: a1, plan: a2, hold: a3, begin: a4, end: a5, .. } = x { let _: &(causet::registry::Entry) = a0; let _: &(causet::sim::faults::FaultKnob) = a1; let _: &(fn(&mut causet::sim::FaultPlan<'_>)) = a2; let _: &(fn(causet::sim::WindowId, &causet::sim::Window, &mut causet::sim::Conditions)) = a3; let _: &(fn(&causet::sim::Window) -> std::vec::Vec<causet::sim::Act>) = a4; let _: &(fn(&causet::sim::Window) -> std::vec::Vec<causet::sim::Act>) = a5; } } }
pin! { fn f(x: &causet::sim::faults::FaultKnob) { if let causet::sim::faults::FaultKnob { meaning: a0, default: a1, range: a2, .. } = x { let _: &(&'static str) = a0; let _: &(f64) = a1; let _: &((f64, f64)) = a2; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Empty { .. } = x { } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Str { 0: a0, .. } = x { let _: &(causet::store::Sym) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Bool { 0: a0, .. } = x { let _: &(bool) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Int { 0: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Double { 0: a0, .. } = x { let _: &(f64) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Bytes { 0: a0, .. } = x { let _: &(causet::store::BytesId) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::List { 0: a0, .. } = x { let _: &(causet::store::Rows) = a0; } } }
pin! { fn f(x: &causet::store::Any) { if let causet::store::Any::Map { 0: a0, .. } = x { let _: &(causet::store::Rows) = a0; } } }
pin! { fn f(x: &causet::store::Drawing) { if let causet::store::Drawing { lanes: a0, vertices: a1, edges: a2, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<std::option::Option<(u32, std::string::String)>>) = a1; let _: &(std::vec::Vec<causet::store::DrawnEdge>) = a2; } } }
pin! { fn f(x: &causet::store::DrawnEdge) { if let causet::store::DrawnEdge { from: a0, to: a1, kind: a2, certain: a3, .. } = x { let _: &(u32) = a0; let _: &(u32) = a1; let _: &(&'static str) = a2; let _: &(bool) = a3; } } }
pin! { fn f(x: &causet::store::Event) { if let causet::store::Event { time: a0, name: a1, attributes: a2, dropped_attributes: a3, .. } = x { let _: &(u64) = a0; let _: &(causet::store::Sym) = a1; let _: &(causet::store::Rows) = a2; let _: &(u32) = a3; } } }
pin! { fn f<'a>(x: &causet::store::EventName<'a>) { if let causet::store::EventName::Number { 0: a0, .. } = x { let _: &(i64) = a0; } } }
pin! { fn f<'a>(x: &causet::store::EventName<'a>) { if let causet::store::EventName::Text { 0: a0, .. } = x { let _: &(&'a str) = a0; } } }
pin! { fn f(x: &causet::store::FlameStacks) { if let causet::store::FlameStacks { name: a0, stacks: a1, .. } = x { let _: &(std::string::String) = a0; let _: &(std::vec::Vec<(std::vec::Vec<u32>, u64)>) = a1; } } }
pin! { fn f(x: &causet::store::Flames) { if let causet::store::Flames { frames: a0, profiles: a1, .. } = x { let _: &(std::vec::Vec<std::string::String>) = a0; let _: &(std::vec::Vec<causet::store::FlameStacks>) = a1; } } }
pin! { fn f(x: &causet::store::NewSpan) { if let causet::store::NewSpan { trace_id: a0, id: a1, parent: a2, trace_state: a3, flags: a4, name: a5, kind: a6, start: a7, end: a8, attributes: a9, status_code: a10, status_message: a11, dropped: a12, resource: a13, scope: a14, position: a15, .. } = x { let _: &(u128) = a0; let _: &(causet::store::SpanId) = a1; let _: &(causet::store::SpanId) = a2; let _: &(causet::store::Sym) = a3; let _: &(u32) = a4; let _: &(causet::store::Sym) = a5; let _: &(i32) = a6; let _: &(u64) = a7; let _: &(u64) = a8; let _: &(causet::store::Rows) = a9; let _: &(i32) = a10; let _: &(causet::store::Sym) = a11; let _: &([u32; 3]) = a12; let _: &(causet::store::ResourceId) = a13; let _: &(causet::store::ScopeId) = a14; let _: &(causet::store::ReadPosition) = a15; } } }
pin! { fn f<'a>(x: &causet::store::OrderedEvent<'a>) { if let causet::store::OrderedEvent { name: a0, text: a1, node: a2, incarnation: a3, seq: a4, vector: a5, lamport: a6, complete: a7, .. } = x { let _: &(causet::store::EventName<'a>) = a0; let _: &(std::string::String) = a1; let _: &(&'a str) = a2; let _: &(u64) = a3; let _: &(u64) = a4; let _: &(std::vec::Vec<(&'a str, u64)>) = a5; let _: &(u64) = a6; let _: &(bool) = a7; } } }
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Line { .. } = x { } } }
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Byte { .. } = x { } } }
pin! { fn f(x: &causet::store::PositionUnit) { if let causet::store::PositionUnit::Row { .. } = x { } } }
pin! { fn f(x: &causet::store::Resource) { if let causet::store::Resource { attributes: a0, dropped_attributes: a1, schema_url: a2, entities: a3, service: a4, instance: a5, host: a6, .. } = x { let _: &(causet::store::Rows) = a0; let _: &(u32) = a1; let _: &(causet::store::Sym) = a2; let _: &(causet::store::Rows) = a3; let _: &(causet::store::Sym) = a4; let _: &(causet::store::Sym) = a5; let _: &(causet::store::Sym) = a6; } } }
pin! { fn f(x: &causet::store::Scope) { if let causet::store::Scope { name: a0, version: a1, attributes: a2, dropped_attributes: a3, schema_url: a4, .. } = x { let _: &(causet::store::Sym) = a0; let _: &(causet::store::Sym) = a1; let _: &(causet::store::Rows) = a2; let _: &(u32) = a3; let _: &(causet::store::Sym) = a4; } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Unspecified { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Internal { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Server { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Client { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Producer { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanKind) { if let causet::store::SpanKind::Consumer { .. } = x { } } }
pin! { fn f(x: &causet::store::SpanLink) { if let causet::store::SpanLink { trace_id: a0, span_id: a1, trace_state: a2, attributes: a3, dropped_attributes: a4, flags: a5, .. } = x { let _: &(u128) = a0; let _: &(causet::store::SpanId) = a1; let _: &(causet::store::Sym) = a2; let _: &(causet::store::Rows) = a3; let _: &(u32) = a4; let _: &(u32) = a5; } } }
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Unset { .. } = x { } } }
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Ok { .. } = x { } } }
pin! { fn f(x: &causet::store::StatusCode) { if let causet::store::StatusCode::Error { .. } = x { } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::U32 { 0: a0, .. } = x { let _: &(std::vec::Vec<u32>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::U64 { 0: a0, .. } = x { let _: &(std::vec::Vec<u64>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::I32 { 0: a0, .. } = x { let _: &(std::vec::Vec<i32>) = a0; } } }
pin! { fn f<'a>(x: &causet::store::frames::Column<'a>) { if let causet::store::frames::Column::Text { 0: a0, .. } = x { let _: &(std::vec::Vec<std::option::Option<std::borrow::Cow<'a, str>>>) = a0; } } }
pin! { fn f(x: &causet::trace_context::Flags) { if let causet::trace_context::Flags { 0: a0, .. } = x { let _: &(u8) = a0; } } }
pin! { fn f(x: &causet::trace_context::KeyRules) { if let causet::trace_context::KeyRules::One { .. } = x { } } }
pin! { fn f(x: &causet::trace_context::KeyRules) { if let causet::trace_context::KeyRules::Two { .. } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Form { 0: a0, .. } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Version { .. } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Zero { .. } = x { } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Key { 0: a0, .. } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Value { 0: a0, .. } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Duplicate { 0: a0, .. } = x { let _: &(usize) = a0; } } }
pin! { fn f(x: &causet::trace_context::MalformedHeader) { if let causet::trace_context::MalformedHeader::Members { .. } = x { } } }
pin! { fn f(x: &causet::trace_context::TraceParent) { if let causet::trace_context::TraceParent { trace_id: a0, parent_id: a1, flags: a2, .. } = x { let _: &(u128) = a0; let _: &(u64) = a1; let _: &(causet::trace_context::Flags) = a2; } } }
use causet_checkers::properties::linearizability::AnyModel as _;
use causet_checkers::properties::linearizability::Table as _;
