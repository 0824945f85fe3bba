import type { Micros, Mutant } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { sameId } from '../ledger.ts'
import type { Commit, TendermintRecord, Vote } from '../tendermint.messages.ts'
import type { Round, Tally } from '../tendermint.state.ts'
import { Tendermint } from '../tendermint.ts'
import { maximumFaulty } from '../voting-power.ts'
import { forgedDecisions, forgedRequests, lockedBefore, rounds } from './tendermint.worlds.ts'

class IgnoresLock extends Tendermint {
  override mayPrevoteNew(): boolean {
    return true
  }
}

class TakesPolkaOnTrust extends Tendermint {
  override hasPolka(): boolean {
    return true
  }
}

class QuorumOf2f extends Tendermint {
  override get quorum(): number {
    return Math.max(1, 2 * maximumFaulty(this.totalPower))
  }
}

class PrecommitsWithoutPolka extends Tendermint {
  override polkaOf({ prevotes }: Round): Tally | undefined {
    return prevotes.tallies.find(({ id, power }) => id !== undefined && power >= this.oneCorrect)
  }
}

class VotesFromMemory extends Tendermint {
  override recordVote(vote: Vote): void {
    this.apply({ kind: 'vote', vote })
    this.count(vote)
  }
}

class CountsOwnVoteEarly extends Tendermint {
  override recordVote(vote: Vote): void {
    this.record({ kind: 'vote', vote })
    this.count(vote)
  }
}

class LocksInMemory extends Tendermint {
  override recordLock(record: TendermintRecord): void {
    this.apply(record)
  }
}

class TimeoutsDoNotGrow extends Tendermint {
  override timeoutOf(initialMs: number): Micros {
    return micros(initialMs)
  }
}

class WaitsTooLong extends Tendermint {
  override timeoutOf(initialMs: number): Micros {
    return 60 * super.timeoutOf(initialMs)
  }
}

class TrustsSnapshots extends Tendermint {
  override isStateBefore(): boolean {
    return true
  }
}

class BeginsHeightAgain extends Tendermint {
  override resumeHeight(): void {
    this.beginHeight()
  }
}

class AccusesAcrossRounds extends Tendermint {
  override logVote(vote: Vote): boolean {
    const { voter, type, id } = vote
    for (const round of this.rounds.values()) {
      const first = this.votesOf(round, type).byVoter.get(voter)
      if (first !== undefined && !sameId(first.id, id)) {
        this.accuse(voter, { kind: 'votes', first, second: vote })
      }
    }
    return super.logVote(vote)
  }
}

class ProposesAfresh extends Tendermint {
  override get valueToRepeat(): undefined {
    return undefined
  }
}

class TrustsDecisions extends Tendermint {
  override isDecision(_commit: Commit): boolean {
    return true
  }
}

class TrustsRequests extends Tendermint {
  override isAuthentic(): boolean {
    return true
  }
}

const disagreement = [
  'agreement',
  'state-machine safety',
  'linearizability',
  'exactly once',
  'assertion',
]

/**
 * A scenario in which the lock matters: one validator has decided, and the others do not learn of it for a
 * second, in which there are many rounds. Now and then one is cut off, and another that may be locked
 * crashes.
 */
const onlyOneDecides = {
  parameters: {
    timeoutProposeMs: 20,
    timeoutPrevoteMs: 10,
    timeoutPrecommitMs: 10,
    timeoutDeltaMs: 5,
    statusMs: 1_000,
    idleStatusMs: 1_000,
    heaviestWeight: 1,
  },
  scenario: {
    nodes: 4,
    network: 'lan',
    for: '10s',
    byzantine: ['3=leaves-one-decided'],
    faults: Array.from({ length: 12 }, (_, i) => [
      `isolate:${i % 3}@${400 * (i + 1)}ms+300ms`,
      `crash:${(i + 1) % 3}@${400 * (i + 1) + 50}ms+20ms`,
    ]).flat(),
  },
}

/** Disks are slow and power fails often, so unsynced writes are sometimes lost. */
const powerCuts = {
  scenario: {
    nodes: 4,
    network: 'lan',
    for: '8s',
    disk: '20ms',
    faults: Array.from({ length: 60 }, (_, i) => `crash:${i % 4}@${130 * (i + 1)}ms+5ms`),
  },
}

/** Pairs a bug with the attack that exploits it. */
function against(attack: string) {
  return {
    parameters: { heaviestWeight: 1 },
    scenario: { nodes: 4, network: 'lan', for: '6s', byzantine: [`3=${attack}`] },
  }
}

/** Planted bugs: the classic mistakes in locking, counting, durability and verification. */
export const tendermintMutants: readonly Mutant<Tendermint>[] = [
  {
    name: 'lock-ignored',
    bug: 'a locked validator prevotes a different proposal (line 23)',
    breaks: disagreement,
    node: IgnoresLock,
    ...onlyOneDecides,
    world: rounds(3, 2),
  },
  {
    name: 'polka-unchecked',
    bug: 'a proposal that claims a polka in an earlier round is accepted without its prevotes (line 28)',
    breaks: disagreement,
    node: TakesPolkaOnTrust,
    ...onlyOneDecides,
  },
  {
    name: 'quorum-of-2f',
    bug: 'a quorum is 2f votes rather than 2f+1, so that two quorums may share only Byzantine voters',
    breaks: ['certificates have a quorum'],
    node: QuorumOf2f,
    ...against('equivocates'),
    world: rounds(2, 1),
  },
  {
    name: 'precommit-without-polka',
    bug: 'a validator locks and precommits on only f+1 prevotes (line 36)',
    breaks: ['certificates have a quorum'],
    node: PrecommitsWithoutPolka,
    ...onlyOneDecides,
    world: rounds(3, 1),
  },
  {
    name: 'vote-not-persisted',
    bug: 'a validator votes without writing its vote to disk first, and votes differently after a crash',
    breaks: [...disagreement, 'accountability', 'vote durability'],
    node: VotesFromMemory,
  },
  {
    name: 'own-vote-counted-early',
    bug: 'a validator counts its own vote towards a decision before the vote is on disk',
    breaks: [...disagreement, 'vote durability'],
    node: CountsOwnVoteEarly,
    ...powerCuts,
    world: {
      name: 'one validator, a crash, asynchronous disks',
      nodes: 1,
      commands: [
        { write: 'a', node: 0 },
        { write: 'b', node: 0 },
      ],
      opening: 'settled',
      positions: 'counted',
      disk: 'asynchronous',
      bounds: { crashes: 1 },
      atMost: { height: 1 },
    },
  },
  {
    name: 'lock-not-persisted',
    bug: 'a validator forgets its lock in a crash',
    breaks: disagreement,
    node: LocksInMemory,
    ...onlyOneDecides,
    world: lockedBefore,
  },
  {
    name: 'timeouts-do-not-grow',
    bug: 'timeouts are the same in all rounds, so that no round is ever long enough for a slow network',
    breaks: ['progress'],
    node: TimeoutsDoNotGrow,
    parameters: {
      timeoutProposeMs: 5,
      timeoutPrevoteMs: 5,
      timeoutPrecommitMs: 5,
      timeoutDeltaMs: 50,
      heaviestWeight: 1,
    },
    scenario: { nodes: 7, network: 'wan', for: '5s', clients: 2 },
  },
  {
    name: 'timeouts-too-long',
    bug: 'timeouts are sixty times too long',
    breaks: ['bounded timeouts', 'progress'],
    node: WaitsTooLong,
  },
  {
    name: 'snapshots-unchecked',
    bug: 'a validator that is far behind installs a snapshot that does not match its proof',
    breaks: ['snapshots agree'],
    node: TrustsSnapshots,
    parameters: { snapshotBlocks: 3, trailingBlocks: 0, heaviestWeight: 1 },
    scenario: { nodes: 4, byzantine: ['3=forges-snapshots'] },
  },
  {
    name: 'restarts-at-round-0',
    bug: 'a restarted validator begins its height at round 0, ignoring what it has already signed',
    breaks: ['assertion', 'accountability'],
    node: BeginsHeightAgain,
  },
  {
    name: 'accused-across-rounds',
    bug: 'a validator that votes differently in another round, which is allowed, is accused of equivocation',
    breaks: ['accountability'],
    node: AccusesAcrossRounds,
  },
  {
    name: 'valid-value-forgotten',
    bug: 'a proposer ignores validValue and proposes a new block, which locked validators reject (line 16)',
    breaks: ['progress'],
    node: ProposesAfresh,
    ...against('leaves-some-locked'),
  },
  {
    name: 'decisions-unchecked',
    bug: 'a validator that is behind accepts blocks without checking their certificates',
    breaks: ['certificates have a quorum'],
    node: TrustsDecisions,
    world: forgedDecisions,
    ...against('forges-decisions'),
  },
  {
    name: 'client-signature-unchecked',
    bug: 'a block is valid though its requests are not signed by their clients',
    breaks: [...disagreement, 'validity'],
    node: TrustsRequests,
    world: forgedRequests,
    ...against('forges-requests'),
  },
]
