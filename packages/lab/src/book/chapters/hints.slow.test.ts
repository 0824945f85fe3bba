import { describe, expect, test } from 'vitest'
import type { Game } from '../kit/game.ts'
import { played } from '../testing/played.ts'
import { nakamotoBreakIt } from './double-spend.tsx'
import { gasperBreakIt } from './finality.ts'
import { paxosBreakIt } from './paxos.ts'
import { pbftBreakIt } from './pbft.ts'
import { raftBreakIt } from './raft.ts'
import { hotstuffBreakIt } from './tendermint-and-hotstuff.ts'

/** A hint's words, and the moves that they spell out. With `until`, the moves repeat until the narration says that. */
type Step = readonly [words: string, moves: string, until?: string]

const figures = {
  paxos: paxosBreakIt,
  raft: raftBreakIt,
  pbft: pbftBreakIt,
  hotstuff: hotstuffBreakIt,
  gasper: gasperBreakIt,
  nakamoto: nakamotoBreakIt,
}
const maxRepeats = 40

const executeAThenB: readonly Step[] = [
  ['Send {A} to node 0, and deliver the proposal to node 2.', 'A0 propose2'],
  [
    'Deliver the prepare messages to both nodes, and the commit messages only to node 2.',
    'prepare0 prepare2 commit2',
  ],
  ['Time out, and deliver the view-change requests of nodes 0 and 3.', 'timeout request0 request3'],
  ['Propose {B} to both.', 'B0 B3'],
  [
    'Deliver the prepare messages to both, and the commit messages to node 3.',
    'prepare0 prepare3 commit3',
  ],
]

/** For each rule, every instruction in its hints, in their order. */
const readings: { readonly [figure: string]: { readonly [rule: string]: readonly Step[] } } = {
  paxos: {
    'one-is-enough': [['Propose both values, and deliver nothing.', 'ballot0 ballot2']],
    'own-value': [
      [
        'Propose {A}, and deliver its “prepare” and then its “accept” to node 1.',
        'ballot0 send3-1 send3-1',
      ],
      ['Then do the same with {B}.', 'ballot2 send5-1 send5-1'],
    ],
    'accept-below-promise': [
      ['Propose both values.', 'ballot0 ballot2'],
      ['Deliver both “prepare” requests to node 1, the lower ballot first.', 'send3-1 send5-1'],
      ['Then deliver both “accept” requests to it.', 'send3-1 send5-1'],
    ],
    'promise-not-persisted': [
      ['Propose both values.', 'ballot0 ballot2'],
      ['Deliver both “prepare” requests to node 1, the lower ballot first.', 'send3-1 send5-1'],
      ['Press node 1 to restart it.', 'restart1'],
      [
        'Then deliver “accept” of the lower ballot to it, and then that of the higher.',
        'send3-1 send5-1',
      ],
    ],
    'lowest-ballot': [
      [
        'Propose {A}, and deliver only its “prepare” to node 1, so that node 0 alone votes for it.',
        'ballot0 send3-1',
      ],
      [
        'Then propose {B}, and deliver its “prepare” and its “accept” to node 1.',
        'ballot2 send5-1 send5-1',
      ],
      [
        'Propose {A} again, and deliver the new ballot’s “prepare” and “accept” to node 1.',
        'ballot0 send6-1 send6-1',
      ],
    ],
  },
  raft: {
    'stale-log-elected': [
      ['Let server 0 time out, and deliver its request for a vote to server 2.', 'elect0 send02'],
      ['Write {A},', 'write0'],
      [
        'and deliver entries only to server 2, until {A} is committed.',
        'send02',
        'write is committed',
      ],
      ['Let it time out twice, because server 2 has already voted in term 1.', 'elect1 elect1'],
      ['Deliver its request for a vote to server 2, and then its entry.', 'send12 send12'],
    ],
    'two-votes-in-a-term': [
      [
        'Let servers 0 and 1 time out, and deliver both their requests for a vote to server 2.',
        'elect0 elect1 send02 send12',
      ],
      ['Give each leader a write, and deliver nothing between the two.', 'write0 write1'],
      [
        'Deliver both entries of server 0 to server 2, and then both entries of server 1.',
        'send02 send02 send12 send12',
      ],
    ],
    'vote-not-persisted': [
      ['Let servers 0 and 1 time out.', 'elect0 elect1'],
      ['Deliver the request of server 0 to server 2.', 'send02'],
      ['Press server 2 to crash it, and again to restart it.', 'crash2 restart2'],
      ['Then deliver the request of server 1 to it.', 'send12'],
      ['Give each leader a write.', 'write0 write1'],
      [
        'Deliver both entries of server 0 to server 2, and then both entries of server 1.',
        'send02 send02 send12 send12',
      ],
    ],
    'accepted-before-written': [
      ['Elect server 0 with the vote of server 2.', 'elect0 send02'],
      ['Write {A},', 'write0'],
      [
        'and deliver entries only to server 2, until {A} is committed.',
        'send02',
        'write is committed',
      ],
      [
        'In your very next move, press server 2 to crash it, and then again to restart it.',
        'crash2 restart2',
      ],
      ['Elect it with the vote of server 1,', 'elect2 send21'],
      ['and deliver its entries to server 1.', 'send21 send21'],
    ],
    'consistency-check-skipped': [
      ['Elect server 0 with the vote of server 1,', 'elect0 send01'],
      ['and deliver its empty entry to server 1.', 'send01'],
      ['Write {A}, but do not deliver it.', 'write0'],
      ['Elect server 1 with the vote of server 2,', 'elect1 send12'],
      ['and deliver both its entries to server 2.', 'send12 send12'],
      ['Elect server 2 with the vote of server 1,', 'elect2 send21'],
      ['and deliver its entries to server 0.', 'send20 send20'],
    ],
    'commit-earlier-term': [
      ['Elect server 0 with the vote of server 1,', 'elect0 send01'],
      ['and write {A}, but deliver no entry.', 'write0'],
      ['Then elect server 1 with the vote of server 2.', 'elect1 send12'],
      [
        'Deliver an entry of server 0 to server 2, whose answer makes server 0 step down.',
        'send02',
      ],
      ['Elect server 0 again with the vote of server 2.', 'elect0 send02'],
      [
        'Deliver its entries to server 2 until {A} is committed, and no further.',
        'send02',
        'commits the write',
      ],
      ['Deliver its entry to server 2, so that it steps down too.', 'send12'],
      ['Elect it again with the vote of server 2,', 'elect1 send12'],
      ['and deliver its entry once more.', 'send12'],
    ],
  },
  pbft: {
    'quorum-of-2f': [
      [
        'Time out, and deliver the view-change request of node 0 to open view 1.',
        'timeout request0',
      ],
      ['Propose {A} to node 0 and {B} to node 3,', 'A0 B3'],
      ['and deliver the commit messages to both.', 'commit0 commit3'],
    ],
    'new-view-unverified': executeAThenB,
    'prepared-forgotten': executeAThenB,
    'commit-skipped': [
      ['Send {A} to node 0.', 'A0'],
      [
        'Deliver the proposal and then the prepare messages to node 2, and to nobody else.',
        'propose2 prepare2',
      ],
      [
        'Time out, and deliver the view-change requests of nodes 0 and 3.',
        'timeout request0 request3',
      ],
      ['Propose {B} to both,', 'B0 B3'],
      ['and deliver the prepare messages to node 3.', 'prepare3'],
    ],
    'prepare-skipped': [
      [
        'Time out, and deliver the view-change requests of nodes 0 and 2.',
        'timeout request0 request2',
      ],
      ['Propose {B} to node 0 and {A} to the other two.', 'B0 A2 A3'],
      ['Deliver the commit messages only to node 3.', 'commit3'],
      [
        'Time out again, and deliver the view-change requests of nodes 0 and 1.',
        'timeout request0 request1',
      ],
      ['Deliver the new proposal and then the commit messages to node 0.', 'propose0 commit0'],
    ],
  },
  hotstuff: {
    'lock-ignored': [
      ['Extend {A} in views 1 to 4, and then {B} in views 5 to 8.', 'A1 A2 A3 A4 B5 B6 B7 B8'],
    ],
    'quorum-of-2f': [
      ['Cut off nodes 2 and 3, and extend {A} in views 1 to 4.', 'cut2 cut3 A1 A2 A3 A4'],
      [
        'Then cut off node 1, reconnect node 2, and extend {B} in views 5 to 8.',
        'cut1 heal2 B5 B6 B7 B8',
      ],
    ],
    'two-chain-commit': [
      ['Extend {A} in views 1 and 2.', 'A1 A2'],
      ['Cut off nodes 2 and 3, and extend {A} in view 3.', 'cut2 cut3 A3'],
      [
        'Those two have no lock, so reconnect them, and extend {B} in views 4 to 6.',
        'heal2 heal3 B4 B5 B6',
      ],
    ],
    'lock-not-persisted': [
      ['Extend {A} in views 1 to 3.', 'A1 A2 A3'],
      ['Cut off nodes 2 and 3, and extend {A} in view 4.', 'cut2 cut3 A4'],
      [
        'Restart and reconnect those two, and extend {B} in views 5 to 8.',
        'restart2 restart3 heal2 heal3 B5 B6 B7 B8',
      ],
    ],
    'dummy-nodes-skipped': [
      ['Extend {A} in view 1, {B} in view 2, and {A} in views 3 and 4.', 'A1 B2 A3 A4'],
      ['Cut off nodes 2 and 3, and extend {A} in view 5.', 'cut2 cut3 A5'],
      [
        'Reconnect nodes 2 and 3, cut off node 1, and extend {B} in views 6 to 8.',
        'heal2 heal3 cut1 B6 B7 B8',
      ],
    ],
  },
  gasper: {
    'justified-is-final': [
      ['Vote from the start to {A:A1}, and from the start to {B:B2}.', 'A01 B02'],
    ],
    'attestation-signature-unchecked': [
      [
        'Press “forge vote” at validator 1, to sign a second vote in the name of validator 2.',
        'forgeA',
      ],
    ],
    'votes-not-persisted': [
      ['Send a validator a late block, which changes its checkpoint.', 'lateA'],
      ['Then restart it.', 'restartA'],
    ],
  },
  nakamoto: {
    majority: [
      ['Mine until Ann has handed over the goods and you are ahead.', 'draw', 'can publish'],
      ['Then publish.', 'publish'],
    ],
    'final-at-the-first-confirmation': [
      ['Race to the end, and race again until you win.', 'race', 'Ann has lost'],
    ],
    'work-not-checked': [
      ['Mine until Ann has handed over the goods.', 'draw', 'the goods'],
      ['Then forge blocks until you are ahead,', 'forge', 'can publish'],
      ['and publish.', 'publish'],
    ],
  },
}

/** Follows the steps from the figure's start, with one rule off. */
function follow(figure: { readonly game: Game<unknown> }, rule: string, steps: readonly Step[]) {
  let made = ''
  for (const [words, moves, until = ''] of steps) {
    let repeats = 0
    do {
      made += ` ${moves}`
      repeats += 1
      expect(repeats, words).toBeLessThan(maxRepeats)
    } while (!played(figure, made, [rule]).narration.includes(until))
  }
  return played(figure, made, [rule])
}

describe.for(Object.entries<{ readonly game: Game<unknown> }>(figures))('%s', ([name, figure]) => {
  test.for(figure.game.rules ?? [])(
    'the hints for $name win if they are followed literally',
    (rule) => {
      const steps = readings[name]?.[rule.name] ?? []
      let unread = rule.hints.join(' ')
      for (const [words] of steps) {
        expect(unread).toContain(words)
        unread = unread.slice(unread.indexOf(words) + words.length)
      }
      expect(follow(figure, rule.name, steps).isWon).toBe(true)
    },
  )
})
