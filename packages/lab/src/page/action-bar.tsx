import { useComputed } from '@preact/signals'
import type { NodeId } from '@quorate/protocol-api'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { FaultInjector } from '../state/fault-injector.ts'
import { lazy } from '../ui/lazy.tsx'
import { ignoreSecondClick } from '../ui/single-click.ts'

const TransactionForm = lazy(() => import('./transaction-form.tsx'))
const StrategyPicker = lazy(() => import('./strategy-picker.tsx'))

/** The selected object, and the actions on it, keyed by button label. */
interface Offer {
  readonly subject: string
  readonly actions: { readonly [text: string]: () => void }
  readonly children?: ComponentChildren
}

const tooLate: Offer = {
  subject: 'The run ends here. To change it, move the cursor back.',
  actions: {},
}

const waiting: Offer = {
  subject: 'To change the run, wait until the simulation reaches the cursor.',
  actions: {},
}

/** What an action on a node must ask the user first. */
type Question = 'Strategy of' | 'Transaction for'

/** The actions on the selected node or message or, if nothing is selected, on the network. */
export function ActionBar({
  injector,
  prompt = 'Select a node or message, or',
}: {
  readonly injector: FaultInjector
  readonly prompt?: string
}) {
  const { player } = injector.edits
  const { roles } = player.recording.value.protocol
  const selection = player.selection.value
  const [asked, setAsked] = useState<{ of: typeof selection; question: Question } | undefined>()
  // A message that has arrived can no longer be changed.
  const message = useComputed(() => {
    const { value } = player.selection
    const isFlying = value?.kind === 'message' && player.inFlight.value.includes(value.message)
    return isFlying ? player.recording.value.messages[value.message] : undefined
  }).value
  const unselected = networkOffer(injector, injector.offer?.prompt ?? prompt)
  let offer = unselected
  if (selection?.kind === 'node')
    offer =
      selection === asked?.of
        ? formOffer(injector, selection.node, asked.question, () => setAsked(undefined))
        : nodeOffer(injector, selection.node, (question) => setAsked({ of: selection, question }))
  else if (message) {
    offer = {
      subject: `${message.kind} from ${nodeName(roles, message.from)} to ${nodeName(roles, message.to)}:`,
      actions: {
        drop: () => injector.drop(message),
        delay: () => injector.delay(message),
        duplicate: () => injector.duplicate(message),
        'deliver now': () => injector.deliver(message),
      },
    }
  }
  if (injector.isWaiting.value) return <Buttons {...waiting} injector={injector} />
  if (injector.isTooLate.value) return <Buttons {...tooLate} injector={injector} />
  const isEmpty =
    !offer.children && !Object.keys(offer.actions).some((text) => injector.offers(text))
  return <Buttons {...(isEmpty ? unselected : offer)} injector={injector} />
}

function Buttons({
  subject,
  actions,
  children,
  injector,
}: Offer & { readonly injector: FaultInjector }) {
  const buttons = Object.entries(actions).filter(([text]) => injector.offers(text))
  const bar = useRef<HTMLFieldSetElement>(null)
  const hadFocus = bar.current?.contains(document.activeElement)
  // The pressed button often disappears, so keep the keyboard focus in the bar.
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      bar.current?.querySelector('button')?.focus()
  })
  return (
    <fieldset
      class="actions"
      aria-label="Inject a fault"
      ref={bar}
      onClickCapture={ignoreSecondClick}
    >
      <span>{subject}</span>
      {buttons.map(([text, act]) => (
        <button key={text} type="button" onClick={act}>
          {text}
        </button>
      ))}
      {children}
    </fieldset>
  )
}

function formOffer(
  injector: FaultInjector,
  node: NodeId,
  question: Question,
  onClose: () => void,
): Offer {
  const { roles } = injector.edits.player.recording.value.protocol
  const Form = question === 'Strategy of' ? StrategyPicker : TransactionForm
  return {
    subject: `${question} ${nodeName(roles, node)}:`,
    actions: {},
    children: <Form injector={injector} node={node} onClose={onClose} />,
  }
}

function nodeOffer(
  injector: FaultInjector,
  node: NodeId,
  ask: (question: Question) => void,
): Offer {
  const { roles, transactions } = injector.edits.player.recording.value.protocol
  const subject = `${capitalize(nodeName(roles, node))}:`
  if (injector.edits.player.nodeStates.value[node]?.value?.condition === 'down')
    return { subject, actions: { restart: () => injector.restart(node), ...cutAction(injector) } }
  const actions = {
    ...(transactions && { 'submit a transaction': () => ask('Transaction for') }),
    crash: () => injector.crash(node),
    pause: () => injector.pause(node),
    isolate: () => injector.isolate(node),
    'make Byzantine': () => ask('Strategy of'),
    ...(injector.edits.player.cut.value && cutAction(injector)),
  }
  return { subject, actions }
}

function networkOffer(injector: FaultInjector, subject: string): Offer {
  return {
    subject,
    actions: { ...cutAction(injector), 'new random seed': () => injector.reseed() },
  }
}

/** Heals the network, or partitions off a minority. */
function cutAction(injector: FaultInjector): Offer['actions'] {
  const { sides, order } = injector.edits.player
  if (sides.value.length > 1) return { 'heal the network': () => injector.heal() }
  const nodes = order.value
  if (nodes.length < 2) return {}
  const minority = Math.max(1, Math.ceil(nodes.length / 2) - 1)
  return { partition: () => injector.cut([nodes.slice(0, minority), nodes.slice(minority)]) }
}
