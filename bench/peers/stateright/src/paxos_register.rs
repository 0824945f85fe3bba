//! The server of `packages/model-checker/src/models/paxos-register.ts`, as a Stateright actor.
//! Its state is a few fixed arrays, so that copying and hashing it cost Stateright little.

use stateright::actor::register::RegisterMsg;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;

pub const SERVERS: usize = 3;
const MAJORITY: usize = SERVERS / 2 + 1;

#[derive(Clone, Copy, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct Ballot {
    round: u8,
    server: u8,
}

#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct Proposal {
    request: u64,
    requester: Id,
    value: char,
}

type Acceptance = (Ballot, Proposal);

#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub enum Message {
    Prepare(Ballot),
    Prepared(Ballot, Option<Acceptance>),
    Accept(Acceptance),
    Accepted(Ballot),
    Decided(Acceptance),
}

#[derive(Clone, Debug, Default, Eq, Hash, PartialEq)]
pub struct Server {
    ballot: Ballot,
    proposal: Option<Proposal>,
    /// By server, its answer to this server's prepare request: what it had accepted.
    prepares: [Option<Option<Acceptance>>; SERVERS],
    accepts: [bool; SERVERS],
    accepted: Option<Acceptance>,
    decided: bool,
}

#[derive(Clone)]
pub struct PaxosRegister;

type Outbox = Out<PaxosRegister>;

impl Actor for PaxosRegister {
    type Msg = RegisterMsg<u64, char, Message>;
    type State = Server;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Outbox) -> Server {
        Server::default()
    }

    fn on_msg(&self, me: Id, server: &mut Cow<Server>, from: Id, got: Self::Msg, out: &mut Outbox) {
        match (server.decided, got) {
            (true, RegisterMsg::Get(request)) => {
                let (_, proposal) = server.accepted.unwrap();
                out.send(from, RegisterMsg::GetOk(request, proposal.value));
            }
            (false, RegisterMsg::Put(request, value)) if server.proposal.is_none() => {
                let proposal = Proposal {
                    request,
                    requester: from,
                    value,
                };
                server.to_mut().propose(me.into(), proposal, out);
            }
            // Stateright counts a step as a transition as soon as `to_mut` is called.
            (false, RegisterMsg::Internal(message)) if server.heeds(message) => {
                server.to_mut().agree(me.into(), from, message, out);
            }
            _ => {}
        }
    }
}

impl Server {
    fn propose(&mut self, me: usize, proposal: Proposal, out: &mut Outbox) {
        self.proposal = Some(proposal);
        self.ballot = Ballot {
            round: self.ballot.round + 1,
            server: me as u8,
        };
        self.prepares[me] = Some(self.accepted);
        broadcast(me, Message::Prepare(self.ballot), out);
    }

    fn heeds(&self, message: Message) -> bool {
        match message {
            Message::Prepare(ballot) => ballot > self.ballot,
            Message::Accept((ballot, _)) => ballot >= self.ballot,
            Message::Prepared(ballot, _) | Message::Accepted(ballot) => ballot == self.ballot,
            Message::Decided(_) => true,
        }
    }

    fn agree(&mut self, me: usize, from: Id, message: Message, out: &mut Outbox) {
        match message {
            Message::Prepare(ballot) => {
                self.ballot = ballot;
                send(from, Message::Prepared(ballot, self.accepted), out);
            }
            Message::Prepared(ballot, accepted) => {
                self.prepares[usize::from(from)] = Some(accepted);
                if self.prepares.iter().flatten().count() != MAJORITY {
                    return;
                }
                if let Some((_, highest)) = self.prepares.iter().flatten().flatten().max() {
                    self.proposal = Some(*highest);
                }
                let acceptance = (ballot, self.proposal.unwrap());
                self.accept(acceptance);
                self.accepts[me] = true;
                broadcast(me, Message::Accept(acceptance), out);
            }
            Message::Accept(acceptance) => {
                self.accept(acceptance);
                send(from, Message::Accepted(self.ballot), out);
            }
            Message::Accepted(ballot) => {
                self.accepts[usize::from(from)] = true;
                if self.accepts.iter().filter(|has| **has).count() != MAJORITY {
                    return;
                }
                let proposal = self.proposal.unwrap();
                self.decided = true;
                broadcast(me, Message::Decided((ballot, proposal)), out);
                out.send(proposal.requester, RegisterMsg::PutOk(proposal.request));
            }
            Message::Decided(acceptance) => {
                self.accept(acceptance);
                self.decided = true;
            }
        }
    }

    fn accept(&mut self, acceptance: Acceptance) {
        self.ballot = acceptance.0;
        self.accepted = Some(acceptance);
    }
}

fn send(to: Id, message: Message, out: &mut Outbox) {
    out.send(to, RegisterMsg::Internal(message));
}

fn broadcast(me: usize, message: Message, out: &mut Outbox) {
    for server in (0..SERVERS).filter(|server| *server != me) {
        send(server.into(), message, out);
    }
}
