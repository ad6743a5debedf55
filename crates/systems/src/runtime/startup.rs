//! What a server does with its folder before it takes part in the cluster.

use super::disk::Folder;
use super::handshake::Handshake;
use super::options::Layout;
use super::roster::Roster;
use super::surroundings::wall_clock;
use super::{ServeOptions, ServerNews, Tell};
use crate::node::{SystemInfo, majority};
use std::time::{Duration, Instant};

/// 1 January 2024 in microseconds since 1970. The numbers of requests count microseconds from there.
const FIRST_NUMBER: u64 = 1_704_067_200_000_000;
/// A server that is to be rebuilt says after this time whom it waits for.
const PATIENCE: Duration = Duration::from_secs(2);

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
    let mut folder = Folder::open(&options.data, &claim, now(), &warn).map_err(|error| in_folder(&error))?;
    if options.rebuild && folder.is_blank() {
        let Some(roster) = inquire(layout, handshake, stop, tell).await? else { return Ok(None) };
        folder.inherit(layout.me, roster, now()).map_err(|error| in_folder(&error))?;
    }
    Ok(Some(folder))
}

/// The union of the rosters of all other servers. Any of them may be the only one that has met the last start of this one.
async fn inquire(
    layout: Layout,
    handshake: &Handshake,
    stop: &dyn Fn() -> bool,
    tell: &Tell,
) -> Result<Option<Roster>, String> {
    let mut warns_at = Some(Instant::now() + PATIENCE);
    let heard = loop {
        let heard = handshake.heard();
        let silent = layout.cluster().servers().filter(|node| *node != layout.me && !heard.contains_key(node));
        let silent: Vec<String> = silent.map(|node| format!("n{node}")).collect();
        if silent.is_empty() {
            break heard;
        }
        if stop() {
            return Ok(None);
        }
        if warns_at.take_if(|time| *time <= Instant::now()).is_some() {
            tell(ServerNews::Warning(format!("--rebuild needs all other servers; waiting for {}", silent.join(", "))));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    };
    // A server that has met nobody has no data of the cluster.
    let intact = heard.values().filter(|roster| roster.0.len() > 1).count();
    if intact < majority(layout.members.into()) {
        return Err(format!("--rebuild: only {intact} of {} servers have data, which is no majority", layout.servers));
    }
    let mut union = Roster::default();
    for (node, roster) in heard.iter().filter(|(_, roster)| roster.0.len() > 1) {
        if !union.conflicts(roster).is_empty() {
            return Err(format!("--rebuild: n{node} belongs to another cluster than the servers before it"));
        }
        union.merge(roster);
    }
    Ok(Some(union))
}
