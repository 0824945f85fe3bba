import { randomInt } from 'node:crypto'
import { DialSchedule } from '../discovery/dial-schedule.ts'
import type { KnownPeers } from '../discovery/known-peers.ts'
import type { PeerManager } from '../p2p/peer-manager.ts'
import type { PeerLink } from './peer-link.ts'

/** As in Bitcoin Core. Connections to the given addresses come on top. */
const maxOutbound = 8
/** Many remembered nodes may be switched off, and each attempt to reach one takes seconds to fail. */
const maxDialling = 16
/** Two groups of nodes whose slots are full would never meet, so a node replaces a peer once in this many rounds. */
const rotationRounds = 60
const maxGivenDelayMs = 4_000
const misbehaviourDelayMs = 30_000

/** Chooses whom a node dials: always the given addresses, and a few of the learnt ones. */
export class Dialler {
  /** Why the last connection to a given address ended. */
  lastFailure: string | undefined
  readonly #manager: PeerManager
  readonly #known: KnownPeers
  readonly #schedule = new DialSchedule()
  #rounds = 0

  constructor(manager: PeerManager, known: KnownPeers) {
    this.#manager = manager
    this.#known = known
  }

  /** Fills the free outbound slots. Call it once per second. @param links the node's open connections */
  dial(links: readonly PeerLink[]): void {
    const { given } = this.#known
    const schedule = this.#schedule
    const taken = new Set(links.flatMap(({ aliases }) => [...aliases]))
    const isFree = (address: string) => !taken.has(address) && schedule.isDue(address)
    for (const address of given.filter(isFree)) this.#manager.dial(address)

    this.#rounds += 1
    const rotates = this.#rounds % rotationRounds === 0
    const outbound = links.filter(({ peer }) => !peer.inbound && !given.includes(peer.address))
    const connected = outbound.filter((link) => link.isPeer)
    for (const link of connected.slice(0, -maxOutbound))
      link.close('another peer has taken its slot')
    const wanted = maxOutbound + Number(rotates) - connected.length
    const count = Math.min(wanted, maxDialling - (outbound.length - connected.length))
    if (count <= 0) return
    const candidates = shuffled(this.#known.dialable.filter(isFree))
    // A rotation ignores failures, because after a long outage the other group's nodes have the most.
    if (!rotates)
      candidates.sort((one, other) => schedule.failuresOf(one) - schedule.failuresOf(other))
    for (const address of candidates.slice(0, count)) this.#manager.dial(address)
  }

  closed({ peer, info, aliases, hasMisbehaved, isTurnedAway }: PeerLink, reason: string): void {
    const isGiven = this.#known.given.includes(peer.address)
    if (isGiven) this.lastFailure = `${peer.address}: ${reason}`
    if (hasMisbehaved) {
      for (const address of aliases) this.#schedule.ended(address, misbehaviourDelayMs)
    } else if (isTurnedAway) this.#schedule.failed(peer.address)
    else if (!peer.inbound) {
      if (info) this.#schedule.ended(peer.address)
      else this.#schedule.failed(peer.address, isGiven ? maxGivenDelayMs : undefined)
    }
  }

  /** Forgets all failures, when their cause may have gone. */
  reset(): void {
    this.#schedule.reset()
  }
}

export function shuffled<T>(items: readonly T[]): T[] {
  const result: T[] = []
  for (const item of items) result.splice(randomInt(result.length + 1), 0, item)
  return result
}
