import type { NodeId } from '@quorate/protocol-api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { inWords, listedProtocol } from '../state/catalogue.ts'
import type { FaultInjector } from '../state/fault-injector.ts'

/** The strategies that work with any protocol. */
const generalStrategies = new Map([
  ['twins', 'Runs as two copies that talk to different nodes, so it can contradict itself.'],
  ['silent', 'Sends nothing.'],
  ['delayed', 'Sends every message half a second late.'],
  ['corrupting', 'Corrupts a tenth of its messages.'],
  ['lying', 'Changes a field in some of its messages, and signs them again.'],
])

interface Props {
  readonly injector: FaultInjector
  readonly node: NodeId
  readonly onClose: () => void
}

/** Asks how a node should misbehave, and describes the strategy that is selected. */
export default function StrategyPicker({ injector, node, onClose }: Props) {
  const { name, title, attacks } = injector.edits.player.recording.value.protocol
  const [strategy, setStrategy] = useState(attacks[0] ?? 'twins')
  const select = useRef<HTMLSelectElement>(null)
  useLayoutEffect(() => select.current?.focus(), [])
  const attack = listedProtocol(name)?.attacks.find((one) => one.name === strategy)
  const group = (label: string, strategies: readonly string[]) => (
    <optgroup label={label}>
      {strategies.map((one) => (
        <option key={one} value={one}>
          {inWords(one)}
        </option>
      ))}
    </optgroup>
  )
  return (
    <>
      <select
        ref={select}
        aria-label="Byzantine strategy"
        aria-describedby="strategy-description"
        value={strategy}
        onChange={(event) => setStrategy(event.currentTarget.value)}
      >
        {attacks.length > 0 && group(`Attacks on ${title}`, attacks)}
        {group('For any protocol', [...generalStrategies.keys()])}
      </select>
      <button
        type="button"
        onClick={() => {
          onClose()
          injector.makeByzantine(node, strategy)
        }}
      >
        apply
      </button>
      <button type="button" onClick={onClose}>
        cancel
      </button>
      <p id="strategy-description" class="key">
        {attack?.what ?? generalStrategies.get(strategy)}
      </p>
    </>
  )
}
