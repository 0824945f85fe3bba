import { useComputed } from '@preact/signals'
import type { NodeId } from '@quorate/core/model'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Hand } from './hand.ts'

/** The selected object, and the actions on it, keyed by button label. */
interface Offer {
  readonly subject: string
  readonly actions: { readonly [text: string]: () => void }
}

/** The actions on the selected node or message or, if nothing is selected, on the network. */
export function HandBar({
  hand,
  prompt = 'Pick a node or a message, or drag a line to partition the network.',
}: {
  readonly hand: Hand
  readonly prompt?: string
}) {
  const { player } = hand.edits
  const held = player.held.value
  const [byzantineNode, setByzantine] = useState<typeof held>(undefined)
  // A message that has arrived can no longer be changed.
  const message = useComputed(() => {
    const { value } = player.held
    const isFlying = value?.kind === 'message' && player.inFlight.value.includes(value.message)
    return isFlying ? player.film.value.messages[value.message] : undefined
  }).value
  let offer = networkOffer(hand, prompt)
  if (held?.kind === 'node')
    offer =
      held === byzantineNode
        ? lieOffer(hand, held.node, () => setByzantine(undefined))
        : nodeOffer(hand, held.node, () => setByzantine(held))
  else if (message) {
    offer = {
      subject: `${message.kind} from ${message.from} to ${message.to}:`,
      actions: {
        drop: () => hand.drop(message),
        delay: () => hand.delay(message),
        duplicate: () => hand.duplicate(message),
        'deliver now': () => hand.deliver(message),
      },
    }
  }
  return <Buttons {...offer} />
}

function Buttons({ subject, actions }: Offer) {
  const bar = useRef<HTMLFieldSetElement>(null)
  const hadFocus = bar.current?.contains(document.activeElement)
  // The pressed button often disappears, so keep the keyboard focus in the bar.
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      bar.current?.querySelector('button')?.focus()
  })
  return (
    <fieldset class="hand" aria-label="Inject a fault" ref={bar}>
      <span>{subject}</span>
      {Object.entries(actions).map(([text, act]) => (
        <button key={text} type="button" onClick={act}>
          {text}
        </button>
      ))}
    </fieldset>
  )
}

function nodeOffer(hand: Hand, node: NodeId, askHow: () => void): Offer {
  const subject = `Node ${node}:`
  if (hand.edits.player.glances.value[node]?.value?.condition === 'down')
    return { subject, actions: { restart: () => hand.restart(node), ...cutAction(hand) } }
  const actions = {
    crash: () => hand.crash(node),
    pause: () => hand.pause(node),
    isolate: () => hand.isolate(node),
    'make Byzantine': askHow,
    ...cutAction(hand),
  }
  return { subject, actions }
}

function lieOffer(hand: Hand, node: NodeId, done: () => void): Offer {
  const { attacks } = hand.edits.player.film.value.protocol
  const actions = ['twins', 'silent', ...attacks].map((strategy) => [
    strategy.replaceAll('-', ' '),
    () => {
      done()
      hand.lie(node, strategy)
    },
  ])
  return {
    subject: `Byzantine behaviour of node ${node}:`,
    actions: { ...Object.fromEntries(actions), cancel: done },
  }
}

function networkOffer(hand: Hand, subject: string): Offer {
  return {
    subject,
    actions: { ...cutAction(hand), 'reseed': () => hand.reseed() },
  }
}

/** Heals the network, or partitions off a minority. */
function cutAction(hand: Hand): Offer['actions'] {
  const { sides, order } = hand.edits.player
  if (sides.value.length > 1) return { 'heal the network': () => hand.heal() }
  const nodes = order.value
  if (nodes.length < 2) return {}
  const minority = Math.max(1, Math.ceil(nodes.length / 2) - 1)
  return { 'partition': () => hand.cut([nodes.slice(0, minority), nodes.slice(minority)]) }
}
