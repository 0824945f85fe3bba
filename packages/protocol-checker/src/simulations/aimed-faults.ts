import type { Random } from '@quorate/primitives/random'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { SentMessage } from '@quorate/simulator/simulation/causes'

/**
 * Which of a crashed node's messages in flight are lost. With `all but one link`, a single node knows what the crashed
 * one has sent, as in the proof that consensus needs f + 1 rounds.
 */
export type SenderLoss = 'none' | 'all' | 'all but one link' | 'some links' | 'some messages'

/** A crash just after a step that has sent messages. */
export interface AimedCrash {
  readonly node: NodeId
  readonly atMicros: Micros
  /** The `drop-sent` faults that go with the crash. */
  readonly losses: readonly string[]
  /** The messages in flight that still arrive. */
  readonly survivors: readonly SentMessage[]
}

/**
 * Draws a message so that a rare kind, or a sender that says little, is as likely as any other. Half of the draws take
 * the first such message, since what a node says first is often known to nobody else.
 */
export function drawMessage(messages: readonly SentMessage[], random: Random): SentMessage {
  const kind = random.pick([...new Set(messages.map(({ name }) => name.message))])
  const ofKind = messages.filter(({ name }) => name.message === kind)
  const sender = random.pick([...new Set(ofKind.map(({ from }) => from))])
  const ofSender = ofKind.filter(({ from }) => from === sender)
  return random.bernoulli(0.5) ? (ofSender[0] as SentMessage) : random.pick(ofSender)
}

/**
 * Crashes the sender of a message right after the step that sent it, before any reply.
 * @param messages all the messages of the run that no other fault has dropped
 * @param down the nodes that have crashed earlier, to which a message is lost anyway
 */
export function crashAfter(
  { from: node, sentIn }: SentMessage,
  messages: readonly SentMessage[],
  { loss, down }: { readonly loss: SenderLoss; readonly down: readonly NodeId[] },
  random: Random,
): AimedCrash {
  const own = messages.filter(({ from }) => from === node)
  const atMicros = (own.findLast((one) => one.sentIn === sentIn) as SentMessage).leavesMicros + 1
  const inFlight = own.filter(
    ({ to, leavesMicros, arrivesMicros }) =>
      leavesMicros < atMicros && atMicros <= arrivesMicros && !down.includes(to),
  )
  const lost = drawLost(inFlight, loss, random)
  const losses = [...new Set(lost.map(({ to }) => to))].map((receiver) => {
    const onLink = inFlight.filter(({ to }) => to === receiver)
    const positions = onLink.flatMap((one, index) => (lost.includes(one) ? [index + 1] : []))
    const which = positions.length < onLink.length ? `#${positions.join()}` : ''
    return `drop-sent:${node}>${receiver}${which}@${formatDuration(atMicros)}`
  })
  return { node, atMicros, losses, survivors: inFlight.filter((one) => !lost.includes(one)) }
}

function drawLost(inFlight: SentMessage[], loss: SenderLoss, random: Random): SentMessage[] {
  const receivers = [...new Set(inFlight.map(({ to }) => to))]
  switch (loss) {
    case 'none':
      return []
    case 'all':
      return inFlight
    case 'all but one link': {
      const [spared] = random.shuffle(receivers)
      return inFlight.filter(({ to }) => to !== spared)
    }
    case 'some links': {
      const cut = receivers.filter(() => random.bernoulli(0.5))
      return inFlight.filter(({ to }) => cut.includes(to))
    }
    case 'some messages':
      return inFlight.filter(() => random.bernoulli(0.5))
  }
}

/** An outage of a lossy network that begins with this message, and takes either its step or half of the remaining run. */
export function outageFrom(
  { from, to, name: { sentMicros }, leavesMicros }: SentMessage,
  endMicros: Micros,
  maxMicros: Micros | undefined,
  random: Random,
): string {
  const outage = random.pick([`cut:${from}>${to}`, `cut:${from}>rest`, 'loss:50%'])
  const moreMicros = random.pick([0, Math.max(0, Math.round((endMicros - leavesMicros) / 2))])
  const wantedMicros = leavesMicros + 1 - sentMicros + moreMicros
  const forMicros = Math.min(wantedMicros, Math.floor(maxMicros ?? wantedMicros))
  return `${outage}@${formatDuration(sentMicros)}+${formatDuration(forMicros)}`
}
