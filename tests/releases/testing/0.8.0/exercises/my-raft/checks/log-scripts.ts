// The scripted runs that check the rules about the log and the disk. You need not read or change this file.
// Each must be possible for a node that has only the rules up to its stage, and for one that has them all.

import {
  among,
  append,
  catchUp,
  duplicate,
  type Event,
  elect,
  heartbeat,
  newest,
  only,
  put,
  reply,
  request,
  script,
  sync,
  timeout,
  twoLeaders,
  vote,
  write,
} from './script-events.ts'
import type { Message } from './steps.ts'

const firstEntryOnly = (message: Message): Message =>
  message.kind === 'appendEntries' ? { ...message, entries: message.entries.slice(0, 1) } : message

/** Each command arrives while the replies to a heartbeat are still in flight, so the leader's log is ahead of them. */
const writeAhead = (text: string, ...followers: number[]) =>
  [...text].flatMap((letter) => [heartbeat(0), put(letter, 0), only(0, ...followers)])

export const replicate = [
  script(
    'Node 0 leads three nodes. Clients send commands to it, to a follower and to a candidate.',
    3,
    [...elect(0, 1, 2), put('a', 1), ...write('bc', 0, 1, 2), ...sync(0, 1, 2)],
    [timeout(2), put('d', 2)],
  ),
  ...[4, 5].map((nodes) =>
    script(
      `Node 0 leads ${nodes} nodes, and gets a command. One follower gets the entry twice, and its reply arrives twice.`,
      nodes,
      [...elect(0, 1, 2, 3), put('a', 0), append(0, 1, duplicate), append(0, 1)],
      [reply(1, 0, duplicate), among(0, 1), among(0, 2), among(0, 3)],
    ),
  ),
  script(
    'Node 0 leads five nodes, and gets two commands. Node 1 confirms the first, and then node 2 confirms both at once.',
    5,
    [...elect(0, 1, 2), put('a', 0), only(0, 1), put('b', 0), only(0, 2), ...sync(0, 1)],
  ),
  script(
    'Node 1 knows that an entry is committed, when a copy of the message that brought it arrives.',
    3,
    [...elect(0, 1, 2), put('a', 0), append(0, 1, duplicate), reply(1, 0), heartbeat(0)],
    [append(0, 1, newest), append(0, 1)],
  ),
  script(
    'Node 2 has two entries, but its replies were lost. The leader has committed both, and now sends it only the first, as rule 3.3 allows.',
    3,
    [...elect(0, 1, 2), put('a', 0), put('b', 0), append(0, 2), append(0, 2), only(0, 1)],
    [...catchUp(2, 0, 1), heartbeat(0), append(0, 2, { change: firstEntryOnly })],
  ),
  script(
    'All nodes have two entries of term 1. Node 1 needs two attempts to become the next leader, and gets a command.',
    3,
    [...elect(0, 1, 2), ...write('ab', 0, 1, 2), ...sync(0, 1, 2), ...elect(1), ...elect(1, 0, 2)],
    [...write('c', 1, 0, 2), ...sync(1, 0, 2)],
  ),
  script(
    'Node 0 led term 1, and two replies to it are late. One arrives while it is a follower, and one when it leads term 3.',
    3,
    [...elect(0, 1, 2), put('a', 0), append(0, 1), append(0, 2), timeout(1), request(1, 0)],
    [reply(1, 0), timeout(0), request(0, 1), vote(1, 0), reply(2, 0), only(0, 1, 2)],
  ),
  script('Node 0 still leads term 1, and two nodes of term 2 reject its heartbeat.', 3, [
    ...twoLeaders,
    heartbeat(0),
    only(0, 1, 2),
  ]),
  script('Node 0 leads term 1, and commits an entry. It steps down, and then wins term 3.', 3, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1, 2),
    ...elect(1, 0, 2),
    ...elect(0, 1, 2),
  ]),
  script(
    'Node 0 commits twelve entries with node 1. Node 2 gets only two of them, and catches up later.',
    3,
    [...elect(0, 1, 2), ...write('ab', 0, 1, 2), ...write('cdefghi', 0, 1)],
    [...writeAhead('jkl', 1), ...catchUp(11, 0, 1, 2)],
  ),
  script(
    'Node 0 leads five nodes, and gets twelve commands. Its followers are cut off after 2, 9 and 10 of them.',
    5,
    [...elect(0, 1, 2, 3, 4), ...write('ab', 0, 1, 2, 3, 4), ...write('cdefghi', 0, 1, 2, 3)],
    [...writeAhead('j', 1, 2), ...writeAhead('kl', 1), ...catchUp(4, 0, 1, 3)],
  ),
]

/**
 * Figure 8 of the paper. Node 0 alone has the entry a of term 1, and node 2 alone has b of term 2. Node 0 has won
 * term 3 with the vote of node 1.
 */
const figure8 = [
  ...elect(0, 1, 2),
  ...write('a', 0),
  timeout(2),
  request(2, 0),
  request(2, 1),
  vote(1, 2),
  ...write('b', 2),
  timeout(0),
  request(0, 1),
  vote(1, 0),
  only(),
]

export const repair = [
  script(
    'Node 2 has missed an entry, and gets a heartbeat from the next leader. A copy of its refusal arrives late.',
    3,
    [...elect(0, 1, 2), ...write('a', 0, 1), ...sync(0, 1), ...elect(1, 0), heartbeat(1)],
    [append(1, 2), reply(2, 1, duplicate), append(1, 2), reply(2, 1, newest), only(1, 2)],
  ),
  script('Node 2 has missed an entry, and is a candidate in the term that node 1 wins.', 3, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1),
    ...elect(2),
    ...elect(1, 0),
    ...sync(1, 2),
  ]),
  script(
    'Node 0 leads, and gets two commands. Its messages reach node 1 in reverse order, and so do the replies of node 2.',
    3,
    [...elect(0, 1, 2), heartbeat(0), put('a', 0), put('b', 0), append(0, 1, newest)],
    [append(0, 1, newest), append(0, 1), append(0, 2), append(0, 2), append(0, 2)],
    [reply(2, 0, newest), reply(2, 0, newest), reply(2, 0)],
  ),
  script(
    'Node 0 has three entries of term 1 that no one else has. The leader of term 2 sends it a heartbeat, and then one entry.',
    3,
    [...elect(0, 1, 2), ...write('abc', 0), ...elect(1, 2), ...sync(1, 0), ...write('d', 1, 0, 2)],
  ),
  script(
    'All nodes have the entry a. After it, node 0 has three entries of term 1, and the others have committed two of term 2. Node 2 wins term 3.',
    3,
    [...elect(0, 1, 2), ...write('a', 0, 1, 2), ...write('bcd', 0), ...elect(1, 2)],
    [...write('ef', 1, 2), ...sync(1, 2), ...elect(2, 1), ...catchUp(3, 2, 0)],
  ),
  script(
    'Node 0 has copied a to node 1 without hearing back, and has two more entries. Node 2 gets all three, and wins term 2.',
    3,
    [...elect(0, 1, 2), put('a', 0), append(0, 1), only(0, 2), put('b', 0), only(0, 2)],
    [put('c', 0), append(0, 2), only(), heartbeat(0), append(0, 1), only(), ...elect(2, 0)],
    catchUp(3, 2, 0, 1),
  ),
  script(
    'Node 0 alone has the command a, in term 1. Its client tries again with node 1, which leads term 2.',
    3,
    [...elect(0, 1, 2), ...write('a', 0), ...elect(1, 2), ...write('a', 1, 0, 2)],
  ),
  script(
    'Node 0 leads term 3, and has an entry of term 1. At the same index, node 2 has one of term 2.',
    3,
    figure8,
    [...write('c', 0, 2), ...catchUp(2, 0, 1, 2)],
  ),
  script(
    'Node 2 has only the first of twelve entries when node 1 becomes the leader.',
    3,
    [...elect(0, 1, 2), ...write('a', 0, 1, 2), ...write('bcdefghijkl', 0, 1), ...elect(1, 0)],
    catchUp(12, 1, 2),
  ),
]

export const commitCurrentTerm = [
  script(
    'Node 0 leads term 3, and copies its entry of term 1 to the others. Then it gets a command.',
    3,
    figure8,
    [...catchUp(2, 0, 1), ...catchUp(2, 0, 2), ...write('c', 0, 1), ...sync(0, 1, 2)],
  ),
  script(
    'Node 0 leads term 3, and has an entry of term 1. It gets a command while node 1 confirms only the older entry.',
    3,
    figure8,
    [heartbeat(0), append(0, 1), reply(1, 0), append(0, 1), put('c', 0), reply(1, 0), only(0, 1)],
  ),
]

const restart = (node: number): Event[] => [{ crash: node }, { restart: node }]

export const surviveCrashes = [
  script(
    'Node 1 votes for node 0, and restarts. Then the other candidate asks it, and node 0 restarts too.',
    3,
    [timeout(0), timeout(2), request(0, 1), ...restart(1), request(2, 1), ...restart(0)],
    only(0, 1, 2),
  ),
  script(
    'Node 2 learns of a term and two entries without voting, and restarts. So does the leader, while a reply is in flight.',
    3,
    [...elect(0, 1), ...sync(0, 2), ...write('ab', 0, 1, 2), ...restart(2), put('c', 0)],
    [append(0, 2), ...restart(0), only(0, 1, 2)],
  ),
  script(
    'The leader of term 2 replaces two entries of node 0, which then restarts.',
    3,
    [...elect(0, 1, 2), ...write('ab', 0), ...elect(1, 0, 2), ...write('c', 1, 0), ...restart(0)],
    sync(1, 0, 2),
  ),
]
