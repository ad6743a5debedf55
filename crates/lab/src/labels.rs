//! The mechanism of each known bug, and which bugs `why` was tuned on.
//!
//! The labels are model-labelled, from the description of each bug and before any of its runs was explained. Bugs that
//! only harm liveness or logical clocks have none: they do not show in a history.

use causet_report::outcome::Mechanism;
use causet_report::statistics::fnv1a;

/// Bugs by name. A bug of the same name in several systems has the same mechanism.
const LABELS: [(Mechanism, &str); 8] = [
    (
        Mechanism::UnconfirmedRead,
        "local-read follower-read read-index-before-commit read-index-stale-ack lease-without-stickiness lease-no-margin \
         lease-during-transfer lease-before-recovery no-read-index read-before-tail removed-tail-serves shadow-master \
         one-is-strong dependencies-ignored token-lost learn-joins-round read-goes-back safe-by-clock read-at-earliest",
    ),
    (Mechanism::UncommittedRead, "dirty-read no-write-back read-not-completed expiry-not-logged"),
    (
        Mechanism::EarlyAck,
        "ack-at-head sloppy-counted next-does-not-wait ack-before-chosen ack-before-commit commit-without-quorum \
         half-majority stale-accepted stale-append-counted unreplicated-progress no-commit-wait clocks-are-exact",
    ),
    (Mechanism::AppliedTwice, "no-dedup snapshot-without-sessions output-twice retry-is-new outcome-forgotten"),
    (
        Mechanism::LostInRestart,
        "ack-before-fsync accept-before-fsync promise-before-fsync vote-before-fsync forward-before-fsync \
         commit-before-fsync newleader-ack-before-fsync tail-forgets missing-is-empty ballot-reuse forget-promise \
         forget-value vote-not-persisted index-before-state abort-at-recovery recovered-takes-part not-all-back \
         decision-not-logged history-after-uptodate epoch-before-history diff-logged-late accepted-not-persisted",
    ),
    (
        Mechanism::LostInHandover,
        "in-flight-dropped join-without-data joins-empty ignore-found ignore-accepted lowest-accepted accept-lower-ballot \
         trimmed-as-empty snapshot-without-pending config-at-once beyond-alpha phase-one-not-extended commit-earlier-term \
         no-up-to-date-check stale-vote-counted single-change-without-commit config-at-commit no-step-down vote-reset \
         diff-hole old-epoch-accepted no-history-check unsynchronised-broadcast",
    ),
    (
        Mechanism::BrokenTransaction,
        "version-ignored prepared-ignored below-prepare unlock-at-prepare no-read-locks wounds-prepared vote-before-commit \
         abort-not-logged commit-without-acks decide-at-once unlock-at-vote abort-on-timeout presume-too-early \
         refusal-forgotten forget-after-first timeout-is-yes torn-multi-get batch-not-isolated",
    ),
    (
        Mechanism::WrongLocalState,
        "not-invalidated stale-fill kept-over-snapshot no-sequence-check checksum-ignored stale-length copy-unverified \
         collected-early wall-clock hint-overwrites no-tombstone last-cart-wins late-attempt partial-output \
         straggler-skipped counts-pairs unstable-partition apply-over-holes learn-any-ballot ignore-prev-term \
         truncate-always commit-to-leader-index snapshot-off-by-one trunc-skipped expiry-not-invalidated \
         first-key-invalidated",
    ),
];

/// The mechanism of the known bug with this id; `None` if it does not show in a history.
pub fn mechanism_of(bug: &str) -> Option<Mechanism> {
    let has = |(_, bugs): &&(Mechanism, &str)| bugs.split_whitespace().any(|id| id == bug);
    LABELS.iter().find(has).map(|(mechanism, _)| *mechanism)
}

/// Whether `why` may be tuned on the runs of a bug. A hash of the name decides, so nobody chose the halves, and a bug
/// is on the same side in all systems.
pub fn is_for_tuning(bug: &str) -> bool {
    fnv1a(bug.bytes()).count_ones().is_multiple_of(2)
}
