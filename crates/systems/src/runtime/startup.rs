//! What a server does with its folder before it takes part in the cluster.

use super::disk::{Folder, describe};
use super::handshake::Handshake;
use super::options::Layout;
use super::roster::Roster;
use super::tracer::wall_clock;
use super::{ServeOptions, ServerNews, Tell};
use crate::algorithms::raft::MemberView;
use crate::node::{NodeId, SystemInfo, majority};
use std::time::{Duration, Instant};

/// 1 January 2024 in microseconds since 1970. The numbers of requests count microseconds from there.
const FIRST_NUMBER: u64 = 1_704_067_200_000_000;
/// A server that is to be rebuilt says after this time whom it waits for.
const PATIENCE: Duration = Duration::from_secs(2);
/// A server that was not asked may be the only one that has met the last starts of the lost one. The numbers of requests
/// then skip those of about 250 starts.
const UNHEARD_STARTS: u64 = 1 << 40;

fn now() -> u64 {
    (wall_clock() / 1000).saturating_sub(FIRST_NUMBER)
}

/// Opens the folder, and makes it the successor of a lost one if that is asked for. `None` if the server was stopped first.
pub(super) async fn open_folder(
    about: &SystemInfo,
    options: &ServeOptions,
    layout: Layout,
    handshake: &Handshake,
    stop: &dyn Fn() -> bool,
    tell: &Tell,
) -> Result<Option<Folder>, String> {
    let in_folder = |text: &dyn std::fmt::Display| format!("{}: {text}", options.data.display());
    let warn = |text: String| tell(ServerNews::Warning(in_folder(&text)));
    let claim = options.claim(about, layout);
    let mut folder = Folder::open(&options.data, &claim, now(), &warn).map_err(|error| in_folder(&describe(&error)))?;
    if options.rebuild && folder.is_blank() {
        let Some(roster) = inquire(about, layout, handshake, stop, tell).await? else { return Ok(None) };
        folder.inherit(layout.me, roster, now()).map_err(|error| in_folder(&error))?;
    }
    Ok(Some(folder))
}

/// The union of the rosters of the other servers: of all, or in Raft of a quorum of the present members.
async fn inquire(
    about: &SystemInfo,
    layout: Layout,
    handshake: &Handshake,
    stop: &dyn Fn() -> bool,
    tell: &Tell,
) -> Result<Option<Roster>, String> {
    let mut warns_at = Some(Instant::now() + PATIENCE);
    let others = || layout.cluster().servers().filter(|node| *node != layout.me);
    loop {
        let mut heard = handshake.heard();
        let silent: Vec<NodeId> = others().filter(|node| !heard.contains_key(node)).collect();
        // A server that has met nobody has no data of the cluster.
        heard.retain(|_, (roster, _)| roster.0.len() > 1);
        let views = heard.iter().filter_map(|(node, (_, view))| Some((*node, view.clone()?))).collect();
        let has_quorum = MemberView::are_quorum(&views);
        if !has_quorum && silent.is_empty() && heard.len() < majority(layout.members.into()) {
            let (intact, servers) = (heard.len(), layout.servers);
            return Err(format!(
                "--rebuild: only {intact} of {servers} servers have data, which is no majority, so acknowledged writes may \
                 be on none of them; restore all directories from one backup, or empty them all"
            ));
        }
        let needs_all = !about.serves_membership_changes();
        if has_quorum || needs_all && silent.is_empty() {
            let mut union = unite(heard.iter().map(|(node, (roster, _))| (*node, roster)))?;
            if let Some(own) = union.0.get_mut(&layout.me).filter(|_| !silent.is_empty()) {
                own.last_number = own.last_number.saturating_add(UNHEARD_STARTS);
                own.lead = own.lead.saturating_add(UNHEARD_STARTS);
            }
            return Ok(Some(union));
        }
        if stop() {
            return Ok(None);
        }
        if warns_at.take_if(|time| *time <= Instant::now()).is_some() {
            let (needed, missing) = match MemberView::latest(&views) {
                _ if needs_all => ("all other servers", silent),
                config => {
                    let is_member = |node: &NodeId| config.is_none_or(|config| config.contains(*node));
                    let missing = others().filter(is_member).filter(|node| !views.contains_key(node));
                    ("a majority of the members with their data", missing.collect())
                }
            };
            let names: Vec<String> = missing.iter().map(|node| format!("n{node}")).collect();
            let names = if names.is_empty() { "more members".to_owned() } else { names.join(", ") };
            tell(ServerNews::Warning(format!("--rebuild needs {needed}; waiting for {names}")));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn unite<'a>(rosters: impl Iterator<Item = (NodeId, &'a Roster)>) -> Result<Roster, String> {
    let mut union = Roster::default();
    for (node, roster) in rosters {
        if !union.conflicts(roster).is_empty() {
            return Err(format!("--rebuild: n{node} belongs to another cluster than the servers before it"));
        }
        union.merge(roster);
    }
    Ok(union)
}
