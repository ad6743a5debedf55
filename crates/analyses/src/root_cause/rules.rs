//! The rules that make a suspect rise or fall, by name.
//!
//! `CAUSET_LOG=debug` shows each time that one applies. `CAUSET_WITHOUT_RULES=a,b` switches some off, with which
//! `benches/incidents/rules.py` measures what each of them buys. A rule that buys nothing is deleted.

use std::sync::LazyLock;

macro_rules! rules {
    ($($rule:ident = $name:literal: $meaning:literal,)*) => {
        #[derive(Clone, Copy)]
        pub(super) enum Rule {
            $(#[doc = $meaning] $rule,)*
        }

        const NAMES: &[&str] = &[$($name),*];
        const MEANINGS: &[&str] = &[$($meaning),*];
    };
}

rules! {
    // Evidence.
    EarlyEnd = "early-end": "An operation stops earlier than it used to.",
    IntendedStop = "intended-stop": "An early end is none if a cache had the result, or if the operation often ends there with a success.",
    OtherMix = "other-mix": "An early end is none if the mix of requests explains it.",
    Vanished = "vanished": "Several callers no longer call a service.",
    IdleNode = "idle-node": "A node of a cluster does much less than its share.",
    MoreCalls = "more-calls": "An operation makes more calls, or fewer at a time.",
    LoadAtEntry = "load-at-entry": "Most services are slower under more requests.",
    DirectCall = "direct-call": "Without client spans, the own time of a caller also counts against its callee.",
    FormerPeer = "former-peer": "A peer without spans is compared with the address that it has replaced.",
    PooledPlaces = "pooled-places": "The places of a service prove together what none proves alone.",
    Chore = "chore": "A call that is a whole trace matters only by what it could add to a request.",
    Fluctuation = "fluctuation": "The worst period of any recording could look like this.",
    ChanceWait = "chance-wait": "Jobs wait whenever their consumers are busy, without any backlog.",
    WrongStatement = "wrong-statement": "A statement that has never worked is the fault of its caller.",
    Departure = "departure": "A user who cancels is no fault, nor is a stream that ends at its deadline.",
    Impatience = "impatience": "A timeout on a callee that is as fast as ever is the fault of its caller.",

    // Symptoms.
    MissedResponses = "missed-responses": "A caller without client spans fails where it misses a service that is down.",
    SlowCallee = "slow-callee": "A service is slow while its callee is.",
    QueueBehindCallee = "queue-behind-callee": "Work queues in front of a service whose workers wait for a callee.",
    StalledCaller = "stalled-caller": "To a process that stalls, its callees only seem slow.",
    Timeout = "timeout": "The cause of a timeout is what made the work slow, or that of like timeouts.",
    SkippedCallee = "skipped-callee": "A caller fails because it skips a service that has vanished, or is behind an open breaker.",
    Overloaded = "overloaded": "A service is slow while a caller makes many more calls to it.",

    // Scores and suspects.
    Survived = "survived": "Errors after which requests go on count half.",
    SlowPeer = "slow-peer": "A caller hardly counts beside a slow peer without spans.",
    MoreWork = "more-work": "An amount such as rows or tokens explains the time.",
    BadHost = "bad-host": "Several services have the same problem on one host, or in one zone.",
    NamedNode = "named-node": "A missing node is called by its name, and not by the address in errors.",
    WrongCall = "wrong-call": "The caller asks for paths that its callee has never served, or sends invalid requests.",
    WrongRequests = "wrong-requests": "Clients are rightly refused.",
    HostInBetween = "host-in-between": "A host without spans delays the calls, or turns successes into errors.",
    Held = "held": "Blocked calls hold all connections or workers.",
    Release = "release": "A new version appeared when the problem began.",

    // Confidence.
    Unnoticed = "unnoticed": "A slowdown that requests hardly notice is unlikely.",
    Dependent = "dependent": "A suspect whose clues all involve a better one is unlikely.",
    EitherEnd = "either-end": "Time between two services may be lost by either.",
    UnexplainedCall = "unexplained-call": "Something below the suspect is wrong too.",
    StalledWitness = "stalled-witness": "Only a process that is slow itself has timed the suspect.",

    // Incidents.
    Precedent = "precedent": "The reference has an incident like this one.",
    WarmUp = "warm-up": "A slowdown fades after the start of the input, or of an instance.",
    Brief = "brief": "A mild slowdown is soon over.",
    Echo = "echo": "A minor change accompanies a harmless one.",
    KnownCallee = "known-callee": "An instance only differs in its calls to a known cause.",
    SameQueue = "same-queue": "A queue has been explained already.",
    SameErrors = "same-errors": "Another comparison blames the other end of the same failing calls.",
    HeldUp = "held-up": "A caller changes only during the incident of a service that it waits for.",
    Superseded = "superseded": "What is over, rare, or was always there ranks below the present incident.",
}

static SWITCHED_OFF: LazyLock<Vec<String>> = LazyLock::new(|| {
    let names = std::env::var("CAUSET_WITHOUT_RULES").unwrap_or_default();
    let names: Vec<String> = names.split_terminator(',').map(str::to_owned).collect();
    for unknown in names.iter().filter(|name| !NAMES.contains(&name.as_str())) {
        log::warn!("CAUSET_WITHOUT_RULES: no rule is called `{unknown}`");
    }
    names
});

impl Rule {
    /// To be asked last, when the conditions of the rule are met for a service.
    pub(super) fn applies_to(self, service: &str) -> bool {
        let name = NAMES[self as usize];
        let is_on = SWITCHED_OFF.iter().all(|off| off != name);
        if is_on {
            log::debug!("rule {name}, for {service}: {}", MEANINGS[self as usize]);
        }
        is_on
    }

    /// What the rule has found about a service, unless it is switched off.
    pub(super) fn finds<T>(self, service: &str, found: Option<T>) -> Option<T> {
        found.filter(|_| self.applies_to(service))
    }
}
