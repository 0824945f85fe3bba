import type { NodeId } from '@quorate/protocol-api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { textOf, withSetting } from '../setting-texts.ts'
import type { Edits } from '../state/edits.ts'
import type { FaultInjector } from '../state/fault-injector.ts'

const maxRecentTexts = 3

interface Props {
  readonly injector: FaultInjector
  readonly node: NodeId
  readonly onClose: () => void
}

/** Asks for the text of a transaction, and suggests the chain's own texts and the reader's latest. */
export default function TransactionForm({ injector, node, onClose }: Props) {
  const { protocol, submissions = [] } = injector.edits.player.recording.value
  const { transactions = [] } = protocol
  const recent = [...new Set(submissions.map((one) => one.text))].slice(-maxRecentTexts)
  const [typed, setTyped] = useState('')
  // A phone's keyboard adds a space after a word, and a rule would refuse the text for a reason that nobody can see.
  const text = typed.trim()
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
        pattern=".*\S.*"
        title="the text of a transaction"
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <button type="submit">submit</button>
      <button type="button" onClick={onClose}>
        cancel
      </button>
      {submissions.some((one) => one.text === text) && (
        <p class="key">
          You have submitted this text before. It counts again only with a new nonce.{' '}
          <button
            type="button"
            onClick={() => {
              onClose()
              injector.sendAgain(node, text)
            }}
          >
            send again
          </button>
        </p>
      )}
      <div class="suggestions">
        {[...new Set([...transactions, ...recent])].map((one) => (
          <button key={one} type="button" onClick={() => setTyped(one)}>
            {one}
          </button>
        ))}
      </div>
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
