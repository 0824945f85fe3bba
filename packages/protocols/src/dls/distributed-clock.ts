import {
  bytes,
  type Infer,
  type NodeId,
  natural,
  nodeId,
  shared,
  Writer,
} from '@quorate/protocol-api'
import type { Dls, Message, RoundMessage } from './dls.ts'
import { roundOf } from './phase.ts'

// The distributed clock for Byzantine faults with authentication (§5.2), of which one tick is one round of the
// basic model (§3.1).
//
// A processor that has spent a round's length in round r claims round r + 1, and repeats the claim. The clock
// moves on to round j once t + 1 processors claim j or more, because one of them is correct. So a round lasts
// as long as it should for the first correct processor, whatever the others claim. The t + 1 claims are a
// tick, which proves the round to anyone and is forwarded. So once messages are timely all correct processors
// begin a round within Δ of each other, and one that was cut off or down joins the others at once, skipping
// the rounds that it has missed.
//
// A message that comes early is kept until its round begins. One that comes late is lost, as messages of the
// basic model may be.

/** "My round `round` - 1 is over." */
export const Claim = shared('Claim', { node: nodeId, round: natural, signature: bytes })
export type Claim = Infer<typeof Claim>

export function claimText({ round }: Pick<Claim, 'round'>): Uint8Array {
  const writer = new Writer()
  writer.text('claim')
  writer.natural(round)
  return writer.finish()
}

/**
 * Begins the first round, once there is an initial value to begin with. After a crash the processor resumes
 * in the round in which it crashed, and sends nothing more in it.
 */
export function startClock(processor: Dls): void {
  if (processor.round === 0) enterRound(processor, 1, [])
  else processor.host.setTimer('round', processor.roundMicros)
}

/** Broadcasts a claim when the round has lasted long enough, and repeats it until the others follow. */
export function claimNextRound(processor: Dls): void {
  const { host } = processor
  host.setTimer('round', processor.roundMicros)
  const round = processor.round + 1
  const signature = host.sign(claimText({ round }))
  const claim = Claim({ node: host.self, round, signature })
  processor.broadcast({ kind: 'claim', claim, tick: processor.tick })
  processor.claims.set(host.self, claim)
  advance(processor)
}

export function onClaim(processor: Dls, { claim, tick }: Message<'claim'>): void {
  recordTick(processor, tick)
  recordClaim(processor, claim)
  advance(processor)
}

export function onTick(processor: Dls, { tick }: Message<'tick'>): void {
  recordTick(processor, tick)
  advance(processor)
}

/** Claims that prove no later round than the current one are not worth verifying. */
function recordTick(processor: Dls, tick: readonly Claim[]): void {
  const newer = tick.filter(({ round }) => round > processor.round)
  if (newer.length > processor.faulty) for (const claim of newer) recordClaim(processor, claim)
}

function recordClaim({ host, round, claims }: Dls, claim: Claim): void {
  const known = claims.get(claim.node)
  if (claim.round <= round || (known !== undefined && claim.round <= known.round)) return
  if (!host.verify(claim.node, claimText(claim), claim.signature)) return
  claims.set(claim.node, claim)
}

/** Moves on to the latest round that t + 1 processors claim to have reached. */
function advance(processor: Dls): void {
  const { faulty } = processor
  const later = [...processor.claims.values()]
    .filter(({ round }) => round > processor.round)
    .sort((left, right) => right.round - left.round || left.node - right.node)
  const tick = later.slice(0, faulty + 1)
  if (tick.length <= faulty) return
  enterRound(processor, (tick[faulty] as Claim).round, tick)
}

function enterRound(processor: Dls, round: number, tick: Claim[]): void {
  processor.record({ kind: 'round', round })
  processor.tick = tick
  if (tick.length > 0) processor.broadcast({ kind: 'tick', tick })
  processor.host.setTimer('round', processor.roundMicros)
  processor.beginRound()
  const { early } = processor
  processor.early = early.filter(({ message }) => roundOf(message as RoundMessage) > round)
  for (const { from, message } of early) {
    if (roundOf(message as RoundMessage) === round) {
      processor.inRound(from, message as RoundMessage)
    }
  }
}

/**
 * Handles a message of any round. Keeps the latest early one per sender and kind; a correct sender has no
 * more.
 */
export function onRoundMessage(processor: Dls, from: NodeId, message: RoundMessage): void {
  const round = roundOf(message)
  if (round === processor.round) processor.inRound(from, message)
  if (round <= processor.round) return
  processor.early = processor.early.filter(
    (other) => other.from !== from || other.message.kind !== message.kind,
  )
  processor.early.push({ from, message })
}
