import type { NodeId } from '@quorate/core/model'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { textOf, withSetting } from '../setting-texts.ts'
import type { Edits } from '../state/edits.ts'
import type { FaultInjector } from '../state/fault-injector.ts'

interface Props {
  readonly injector: FaultInjector
  readonly node: NodeId
  readonly onClose: () => void
}

/** Asks for the text of a transaction, and suggests the chain's own. */
export default function TransactionForm({ injector, node, onClose }: Props) {
  const { protocol, submissions = [] } = injector.edits.player.recording.value
  const { transactions = [] } = protocol
  const [text, setText] = useState('')
  const input = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => input.current?.focus(), [])
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault()
        onClose()
        injector.submit(node, text)
      }}
    >
      <input
        ref={input}
        aria-label="Transaction"
        placeholder="any text"
        autocapitalize="none"
        required
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <button type="submit">submit</button>
      <button type="button" onClick={onClose}>
        cancel
      </button>
      <div class="suggestions">
        {transactions.map((one) => (
          <button key={one} type="button" onClick={() => setText(one)}>
            {one}
          </button>
        ))}
      </div>
      {submissions.some((one) => one.text === text) && (
        <p class="key">
          The same text counts only once on a chain. To repeat a transaction, end its text with #2.
        </p>
      )}
      {transactions.length > 0 && <OtherClients edits={injector.edits} />}
    </form>
  )
}

/** Simulated clients draw from the same transactions, so they may spend what the reader wants to spend. */
function OtherClients({ edits }: { readonly edits: Edits }) {
  const settings = edits.settings.value
  if (textOf(settings, 'workload') === 'none') return null
  const quiet = withSetting(withSetting(settings, 'await', ''), 'workload', 'none')
  return (
    <p class="key">
      Simulated clients submit such transactions too.{' '}
      <button type="button" onClick={() => edits.change(quiet, edits.address.atMicros)}>
        remove the clients
      </button>
    </p>
  )
}
