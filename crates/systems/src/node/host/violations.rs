//! Keeps the violations that the watch finds, each with its step and the earlier step that it contradicts.

use super::*;

impl Host<'_> {
    /// See [`AnyWatch::faults_ended`].
    pub(crate) fn end_faults(&mut self) {
        if let Some(watch) = &mut self.watch {
            watch.faults_ended();
        }
    }

    /// See [`AnyWatch::data_destroyed`].
    pub(crate) fn note_destroyed_data(&mut self, node: NodeId) {
        if let Some(watch) = &mut self.watch {
            watch.data_destroyed(node);
        }
    }

    /// Checks the running servers at the end of a run, and returns whether all have passed. A violation belongs to the last
    /// step of its server.
    pub(crate) fn check_at_end(&mut self, true_ns: u64) -> bool {
        self.now = true_ns;
        let mut have_passed = true;
        for node in self.setup.cluster.servers() {
            let hosted = &self.nodes[node.index()];
            let (Some(watch), Some(process)) = (&mut self.watch, &hosted.process) else { continue };
            if self.recorder.is_some() {
                watch.precedents(&mut |precedents| precedents.begin_step(hosted.last_step));
            }

            let checked = watch.at_end(node, &**process);
            have_passed &= checked.is_ok();
            self.note_violations(node, checked);
        }
        have_passed
    }

    /// Ends the run, because a program has exited or broken its protocol.
    pub(super) fn abort(&mut self, node: NodeId, failure: Broken) {
        self.is_aborted = true;
        if failure.invariant == PROTOCOL_ERROR {
            self.broken.push((failure, self.now, node));
        } else {
            self.note_violations(node, Err(failure));
        }
    }

    /// Takes the result of a check of a node's last step, and the further violations that the check has found.
    pub(super) fn note_violations(&mut self, node: NodeId, checked: Result<(), Broken>) {
        let mut violation = checked.err();
        if violation.is_none() {
            self.nodes[node.index()].last_broken = None;
        }

        while let Some(broken) = violation {
            self.record_breach(node, &broken);
            if self.broken.iter().all(|(known, ..)| known.invariant != broken.invariant) {
                self.broken.push((broken, self.now, node));
            }
            violation = self.watch.as_mut().and_then(|watch| watch.next_violation());
        }
    }

    /// Records what the last step of a node violated, with the earlier step that the check cites.
    fn record_breach(&mut self, node: NodeId, broken: &Broken) {
        let Some(causes) = self.recorder.as_mut().map(Recorder::causes_mut) else { return };
        let hosted = &mut self.nodes[node.index()];
        let event = hosted.last_step;
        causes.breaches.push((event, broken.invariant));
        if hosted.last_broken.replace(broken.clone()).as_ref() == Some(broken) {
            return;
        }

        let mut against = None;
        if let Some(watch) = &mut self.watch {
            watch.precedents(&mut |precedents| against = precedents.take_cited().or(against.take()));
        }
        causes.new_breaches.push(Breach { event, broken: broken.clone(), against });
    }
}
