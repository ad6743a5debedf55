//! How two servers find out that they belong together, before they exchange messages.
//!
//! Both sides send a greeting with a challenge, prove that they know the secret, send their [roster](super::roster), and
//! say what they make of the other's. Each of these is its length (u16) and its bytes. A server whose folder is blank and
//! is to be rebuilt sends an empty roster, only to learn those of the others; a last part then has the members of a Raft
//! cluster, so that it does not wait for removed servers.
//!
//! A cluster needs no name, because its servers compare the random ids of their directories. That can't reveal a wrong
//! directory to servers that never saw the right one, nor a copy that was made during the server's latest start.

use super::ServeOptions;
use super::disk::{Folder, Job};
use super::options::Layout;
use super::roster::Roster;
use super::secret::{Secret, random_bytes};
use crate::algorithms::raft::MemberView;
use crate::node::{NodeId, SystemInfo, codec, majority};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::mpsc::Sender;
use std::sync::{Mutex, MutexGuard, PoisonError, Weak};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::oneshot;

/// Messages have no version of their own, so a server names the release that last changed them.
const PROGRAM: &str = "causet 0.1.6, handshake 2";
const MAX_PART_BYTES: u16 = 4096;

/// It never changes, so that any two releases can say that they differ.
#[derive(Serialize, Deserialize)]
struct Greeting {
    program: String,
    cluster: String,
    from: NodeId,
    challenge: [u8; 16],
}

/// What a server says about itself when it has seen the other's roster.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Fitness {
    Fit,
    /// Its folder is an old copy.
    Outdated,
    /// It only asks.
    Blank,
}

/// What a server knows about its cluster.
#[derive(Default)]
struct Knowledge {
    /// Empty until the server is [admitted](Handshake::admit).
    roster: Roster,
    durable: Roster,
    starts: Vec<u64>,
    /// The disk's thread ends when the engine drops its sender.
    disk: Weak<Sender<Vec<Job>>>,
    /// The members as this server knows them, if the system is Raft.
    view: Option<MemberView>,
    /// What the other servers have shown, while this one is blank.
    heard: BTreeMap<NodeId, (Roster, Option<MemberView>)>,
    /// The servers that belong to another cluster.
    strangers: BTreeSet<NodeId>,
    /// Why this server has to stop.
    expulsion: Option<String>,
}

pub(super) struct Handshake {
    layout: Layout,
    /// The system and its options.
    settings: String,
    secret: Secret,
    remedy: String,
    known: Mutex<Knowledge>,
}

/// An error that trying again does not mend.
pub(super) fn refused(why: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why.into())
}

/// Sends some bytes, and receives those of the other side.
async fn exchange(stream: &mut (impl AsyncRead + AsyncWrite + Unpin), ours: &[u8]) -> io::Result<Vec<u8>> {
    stream.write_all(&[&(ours.len() as u16).to_le_bytes(), ours].concat()).await?;
    let length = stream.read_u16_le().await?;
    if length > MAX_PART_BYTES {
        return Err(refused("it is no server of causet"));
    }
    let mut theirs = vec![0; length.into()];
    stream.read_exact(&mut theirs).await?;
    Ok(theirs)
}

fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> io::Result<T> {
    codec::decode(bytes).map(|(value, _)| value).map_err(|_| refused("it is no server of causet"))
}

impl Handshake {
    pub(super) fn new(about: &SystemInfo, options: &ServeOptions, layout: Layout) -> Self {
        let secret = Secret::new(options.secret.as_deref());
        Self {
            layout,
            settings: options.identity(about),
            secret,
            remedy: options.remedy(about),
            known: Mutex::default(),
        }
    }

    fn known(&self) -> MutexGuard<'_, Knowledge> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// From now on, the server takes part in the cluster with the identity of this folder.
    pub(super) fn admit(&self, folder: &Folder, disk: Weak<Sender<Vec<Job>>>) {
        let (roster, starts) = (folder.index().roster.clone(), folder.index().starts.clone());
        *self.known() = Knowledge { durable: roster.clone(), roster, starts, disk, ..Knowledge::default() };
    }

    /// Sets the members that blank servers are told.
    pub(super) fn show(&self, view: Option<MemberView>) {
        self.known().view = view;
    }

    /// The rosters and members that the other servers have shown to this blank one.
    pub(super) fn heard(&self) -> BTreeMap<NodeId, (Roster, Option<MemberView>)> {
        self.known().heard.clone()
    }

    /// Why the other servers have proved this one's folder to be the wrong one.
    pub(super) fn expulsion(&self) -> Option<String> {
        self.known().expulsion.clone()
    }

    /// Returns the server at the other end, if messages may be exchanged with it. `callee` is the one that was called.
    pub(super) async fn perform(
        &self,
        stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
        callee: Option<NodeId>,
    ) -> io::Result<NodeId> {
        let peer = self.greet(stream, callee.is_some()).await?;
        if callee.is_some_and(|callee| callee != peer) {
            return Err(refused(format!("it is n{peer}")));
        }
        let ours = self.known().roster.clone();
        let theirs: Roster = decode(&exchange(stream, &codec::encode(&ours)).await?)?;
        let fitness = if ours.0.is_empty() { Fitness::Blank } else { self.judge(peer, &theirs)? };
        let other = decode(&exchange(stream, &codec::encode(&fitness)).await?)?;
        if [fitness, other].contains(&Fitness::Blank) {
            let view = codec::encode(&self.known().view);
            let view = decode(&exchange(stream, &view).await?)?;
            if fitness == Fitness::Blank {
                self.known().heard.insert(peer, (theirs.clone(), view));
            }
        }
        match (fitness, other) {
            (Fitness::Fit, Fitness::Fit) => {
                self.remember(peer, &theirs).await?;
                Ok(peer)
            }
            (_, Fitness::Outdated) => Err(refused(format!("the directory of n{peer} is an old copy"))),
            _ => Err(io::ErrorKind::ConnectionAborted.into()),
        }
    }

    async fn greet(&self, stream: &mut (impl AsyncRead + AsyncWrite + Unpin), calls: bool) -> io::Result<NodeId> {
        let greeting = Greeting {
            program: PROGRAM.to_owned(),
            cluster: self.settings.clone(),
            from: self.layout.me,
            challenge: random_bytes(),
        };
        // A server of 0.1.9 refuses a greeting that the name does not follow.
        let ours = codec::encode(&(greeting, PROGRAM));
        let theirs = exchange(stream, &ours).await?;
        let other: Greeting = decode(&theirs)?;
        // The side is part of the proof, so that one's own proof is of no use to the other side.
        let proof = exchange(stream, &self.secret.sign(&[&[u8::from(calls)], &ours[..], &theirs].concat())).await?;
        if !self.secret.has_signed(&[&[u8::from(!calls)], &theirs[..], &ours].concat(), &proof) {
            return Err(refused("it has another secret"));
        }

        // Until it has seen all members, a server of 0.1.9 greets as 0.1.5, and only the name after its greeting is its own.
        let program = decode::<(Greeting, &str)>(&theirs).map_or(&*other.program, |(_, program)| program);
        if program != PROGRAM || other.cluster != self.settings {
            let (program, cluster) = (program.escape_debug(), other.cluster.escape_debug());
            let settings = &self.settings;
            return Err(refused(format!("it runs {cluster} ({program}), and this server {settings} ({PROGRAM})")));
        }
        if other.from == self.layout.me || other.from.0 >= self.layout.servers {
            return Err(refused("it has the id of this server, or none of the cluster"));
        }
        Ok(other.from)
    }

    /// Compares the rosters. One server of another cluster can't make this one stop, but a majority can.
    fn judge(&self, peer: NodeId, theirs: &Roster) -> io::Result<Fitness> {
        let (mut known, me, remedy) = (self.known(), self.layout.me, &self.remedy);
        let conflicts = known.roster.conflicts(theirs);
        if conflicts == [peer] {
            return Err(refused(format!("n{peer} has lost the directory that it had in this cluster")));
        }
        if conflicts == [me] {
            known.expulsion = Some(format!("n{peer} knows n{me} with another directory, so data is lost; {remedy}"));
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        if !conflicts.is_empty() {
            known.strangers.insert(peer);
            if known.strangers.len() >= majority(self.layout.servers.into()) {
                let names: Vec<String> = known.strangers.iter().map(|node| format!("n{node}")).collect();
                // Servers that began with empty folders while this one was down look like another cluster too.
                let doubt = ", or they have lost their directories and this is the last copy of the data; keep it";
                let doubt = if conflicts.contains(&me) { "" } else { doubt };
                known.expulsion = Some(format!("it belongs to another cluster than {}{doubt}", names.join(" and ")));
            }
            return Err(refused(format!("the directory of n{peer} belongs to another cluster than this server's")));
        }
        known.strangers.remove(&peer);
        if theirs.outdates(me, &known.starts) {
            let why = format!("it is an old copy: n{peer} has met a later start of n{me}, so data is lost; {remedy}");
            known.expulsion = Some(why);
        }
        Ok(if known.expulsion.is_some() { Fitness::Outdated } else { Fitness::Fit })
    }

    /// Adds what the other server knows, and returns when that is durable.
    async fn remember(&self, peer: NodeId, theirs: &Roster) -> io::Result<()> {
        // Another handshake may have added to the roster meanwhile.
        if self.judge(peer, theirs)? != Fitness::Fit {
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        let (saved, is_saved) = oneshot::channel();
        let roster = {
            let mut known = self.known();
            known.roster.meet(peer, theirs);
            if known.roster == known.durable {
                return Ok(());
            }
            let disk = known.disk.upgrade().ok_or(io::ErrorKind::BrokenPipe)?;
            disk.send(vec![Job::Remember(known.roster.clone(), saved)]).map_err(|_| io::ErrorKind::BrokenPipe)?;
            known.roster.clone()
        };
        is_saved.await.map_err(io::Error::other)?;
        self.known().durable.update(&roster);
        Ok(())
    }
}

/// Decodes bytes as each part of a handshake. Returns how many they can be.
pub(super) fn decodings(frame: &[u8]) -> usize {
    let results = [
        decode::<Greeting>(frame).is_ok(),
        decode::<Roster>(frame).is_ok(),
        decode::<Fitness>(frame).is_ok(),
        decode::<MemberView>(frame).is_ok(),
    ];
    results.into_iter().filter(|is_decoded| *is_decoded).count()
}
