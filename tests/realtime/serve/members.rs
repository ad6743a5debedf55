//! Servers join and leave a Raft cluster.

use super::team::Team;
use super::*;
use crate::kit::Desk;

#[test]
fn a_cluster_grows_by_a_server_that_was_not_foreseen_and_loses_its_first_ones() {
    let (mut team, grown) = (Team::with_value("raft", "a"), ["--initial-members", "3"]);
    assert!(team.client(1).say("MEMBERS n1 n4").starts_with("-ERR expected servers of --cluster, n1 to n3"));
    // The ids of clients will move from n2, whose numbers this restart puts ahead of the others'.
    team.kill(2);
    team.start(2, &[]);
    assert_eq!(team.client(2).say("APPEND key b"), ":2");
    team.listed = 4;
    for server in 1..=4 {
        team.kill(server);
        team.start(server, &grown);
    }
    assert_eq!(team.client(1).say("APPEND key c"), ":3");
    assert_eq!(team.client(4).say("MEMBERS"), "n1 n2 n3");
    assert_eq!(team.client(1).say("MEMBERS n2 n3 n4"), "+OK");
    assert_eq!(team.client(2).say("MEMBERS n4"), "+OK");
    (1..=4).for_each(|server| team.kill(server));
    team.start(4, &grown);
    let mut client = team.client(4);
    assert_eq!([client.say("APPEND key d"), client.say("GET key"), client.say("MEMBERS")], [":4", "abcd", "n4"]);
    assert!(refusal(&mut team.command(1, &[])).contains("--initial-members"));
    team.listed = 3;
    assert!(refusal(&mut team.command(1, &[])).contains("a removed server stays in that list"));
}

#[test]
fn a_change_waits_for_servers_that_are_down() {
    let (mut team, arguments) = (Team::new("raft"), ["--initial-members", "1", "--option=membership=single"]);
    team.start(1, &arguments);
    assert!(team.client(1).say("MEMBERS n1 n2").starts_with("-UNKNOWN"));
    assert_eq!(team.client(1).say("SET key value"), "+OK");
    (2..=3).for_each(|server| team.start(server, &arguments));
    assert_eq!(team.client(1).say("MEMBERS n2 n3"), "+OK");
    team.kill(1);
    assert_eq!([team.client(3).say("GET key"), team.client(3).say("MEMBERS")], ["value", "n2 n3"]);
}

#[test]
fn a_rebuild_does_not_wait_for_a_removed_server() {
    let (mut team, arguments) = (Team::new("raft"), ["--initial-members", "3"]);
    team.listed = 4;
    (1..=4).for_each(|server| team.start(server, &arguments));
    assert_eq!(team.client(2).say("APPEND key a"), ":1");
    assert_eq!(team.client(2).say("MEMBERS n2 n3 n4"), "+OK");
    team.kill(1);
    team.rebuild(2, &arguments);
    assert_eq!(team.client(2).say("APPEND key b"), ":2");
    // With an outdated list of members, the removed server does no harm either.
    team.start(1, &arguments);
    team.rebuild(3, &arguments);
    [1, 4].into_iter().for_each(|server| team.kill(server));
    assert_eq!(team.client(3).say("GET key"), "ab");
}

#[test]
fn other_systems_keep_their_servers() {
    let data = Desk::new();
    let server = Server::start(&mut serve("zab", &data, &[]));
    assert!(server.connect().say("MEMBERS n1").starts_with("-ERR the servers of zab can't be changed"));
}
