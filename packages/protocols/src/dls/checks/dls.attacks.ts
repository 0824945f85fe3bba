import { utf8Length, writeUtf8 } from '@quorate/primitives/utf8'
import {
  type Attack,
  addAll,
  equalBytes,
  list,
  type NodeId,
  withFields,
} from '@quorate/protocol-api'
import { Claim, claimText } from '../distributed-clock.ts'
import {
  type AcceptableList,
  Announcement,
  announcementText,
  Dls,
  distinctValues,
  Lock,
  type RoundMessage,
  Standing,
  type Value,
} from '../dls.ts'

/** A value that nobody proposes. */
function inventedValue(name = 'invented'): Value {
  const bytes = new Uint8Array(utf8Length(name))
  writeUtf8(name, bytes, 0)
  return bytes
}

/** The coordinator that asks one half to lock one value, and the other half another. */
class ProposesTwoValues extends Dls {
  override sendLock(lock: Lock): void {
    const other = this.candidates()[1]
    const second = other === undefined ? lock : this.signedLock(other)
    for (const to of this.host.peers) {
      const sent = to < this.host.nodes.length / 2 ? lock : second
      this.host.send(to, { kind: 'lock', lock: sent, standing: this.standing })
    }
  }
}

/**
 * A coordinator that lets only one processor lock its value. The others learn of it in the lock-release
 * round.
 */
class ProposesToOne extends Dls {
  override sendLock(lock: Lock): void {
    const to = this.host.peers[this.phase % this.host.peers.length] as NodeId
    this.host.send(to, { kind: 'lock', lock, standing: this.standing })
  }
}

/** The coordinator that asks all to lock a value which its lists do not prove. */
class ProposesUnproven extends Dls {
  override sendLock(lock: Lock): void {
    this.sendUnproven(lock.value)
  }

  override beginRound(): void {
    super.beginRound()
    // Where no value has enough lists, an honest coordinator proposes none.
    const mayPropose = this.isCoordinator && this.round % 4 === 2 && this.proposal === undefined
    if (mayPropose) this.sendUnproven(undefined)
  }

  private sendUnproven(proposed: Value | undefined): void {
    const known = [...this.lists.values()].flatMap(({ values }) => values)
    const otherValue = distinctValues([...known, inventedValue()]).find(
      (value) => proposed === undefined || !equalBytes(value, proposed),
    ) as Value
    const { value, phase, signature } = this.signedLock(otherValue)
    const proof = [...this.lists.values()].sort((left, right) => left.node - right.node)
    const lock = Lock({ value, phase, proof, signature })
    this.broadcast({ kind: 'lock', lock, standing: this.standing })
  }
}

/** Starts with a value that nobody proposed, claims that it is proper, and proposes it if it can. */
class InventsValue extends Dls {
  override get standing(): Standing {
    const value = inventedValue()
    return Standing({ initial: value, proper: [value], everything: true })
  }

  override acceptableList(): AcceptableList {
    return this.signedList([inventedValue()], true)
  }

  override candidates(): Value[] {
    const supported = super.candidates()
    const invented = supported.filter((value) => equalBytes(value, inventedValue()))
    return [...invented, ...supported]
  }
}

/**
 * Acknowledges locks that it does not hold, finds every value acceptable, and replays every lock it has seen.
 */
class ReplaysLocks extends withFields(Dls, { seen: list(Lock) }) {
  override inRound(from: NodeId, message: RoundMessage): void {
    if (message.kind === 'lock') this.seen.push(message.lock)
    if (message.kind === 'release') addAll(this.seen, message.locks.slice(0, 1))
    super.inRound(from, message)
  }

  override acceptableList(): AcceptableList {
    return this.signedList(this.proper, true)
  }

  override broadcastLocks(): void {
    const { phase, standing } = this
    const locks = this.seen.filter(
      ({ value }, place) =>
        this.seen.findIndex((other) => equalBytes(other.value, value)) === place,
    )
    this.broadcast({ kind: 'release', phase, locks, standing })
  }
}

/** Announces false decisions: one to the first half, another to the rest. */
class AnnouncesFalsely extends Dls {
  override beginRound(): void {
    super.beginRound()
    for (const to of this.host.peers) {
      const value = inventedValue(to < this.host.nodes.length / 2 ? 'invented' : 'made up')
      const signature = this.host.sign(announcementText({ value }))
      const announcement = Announcement({ node: this.host.self, value, signature })
      this.host.send(to, { kind: 'decide', announcements: [announcement] })
    }
  }

  override announce(): void {}
}

/** Claims rounds that are far ahead, so that the clock runs as fast as one correct processor lets it. */
class RushesClock extends Dls {
  override beginRound(): void {
    super.beginRound()
    const round = this.round + 1_000
    const signature = this.host.sign(claimText({ round }))
    const claim = Claim({ node: this.host.self, round, signature })
    this.broadcast({ kind: 'claim', claim, tick: [] })
  }
}

export const dlsAttacks: readonly Attack<Dls>[] = [
  {
    name: 'equivocates',
    what: 'as the coordinator, asks one half to lock one value and the other half another',
    node: ProposesTwoValues,
    inChaos: true,
  },
  {
    name: 'one-lock',
    what: 'as the coordinator, lets only one processor lock its value',
    node: ProposesToOne,
    inChaos: true,
  },
  {
    name: 'unproven-lock',
    what: 'as the coordinator, asks all to lock a value that too few find acceptable and proper',
    node: ProposesUnproven,
    inChaos: true,
  },
  {
    name: 'invented-value',
    what: 'claims that a value which nobody proposed is proper, and proposes it',
    node: InventsValue,
    inChaos: true,
  },
  {
    name: 'replayed-locks',
    what: 'acknowledges locks that it does not keep, and replays old ones in every lock-release phase',
    node: ReplaysLocks,
    inChaos: true,
  },
  {
    name: 'false-decision',
    what: 'announces different false decisions to different processors',
    node: AnnouncesFalsely,
    inChaos: true,
  },
  {
    name: 'rushed-clock',
    what: 'claims rounds far ahead of all others',
    node: RushesClock,
    inChaos: true,
  },
]
