import type { FieldRecording } from '@quorate/lab-recorder/field-recording'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { isNarrow } from '../../ui/viewport.ts'
import { FieldList } from './field-list.tsx'
import { usedFields } from './fields-at.ts'
import './fields.css'

/** Of a larger cluster, only the first nodes, the selected node and the node of the step are listed. */
const maxRows = 12

/** Each node's fields after the shown step. */
export default function NodeFields({
  player,
  fields,
}: {
  readonly player: Player
  readonly fields: FieldRecording
}) {
  const { steps, protocol } = player.recording.value
  const { roles } = protocol
  const step = player.shownStep.value
  const selection = player.selection.value
  const selected = selection?.kind === 'node' ? selection.node : undefined
  const [showsAll, setShowsAll] = useState(false)
  const used = useMemo(
    () => fields.nodes.map((_, node) => usedFields(fields, roles, node)),
    [fields, roles],
  )
  const shown = showsAll ? fields.nodes : used
  const nodes = [...shown.keys()].filter(
    (node) => node < maxRows || node === selected || node === steps[step]?.node,
  )
  const rows = useRef<HTMLDListElement>(null)
  useLayoutEffect(() => {
    // On a phone the whole panel would scroll, and the network would leave the screen.
    if (!isNarrow.peek())
      rows.current?.querySelector('.changed')?.scrollIntoView({ block: 'nearest' })
  }, [step])
  return (
    <section class="node-fields" aria-label="Fields">
      <div class="heading">
        <h2>Fields</h2>
        {shown.flat().some(({ isDurable }) => isDurable) && <p class="key">underlined: durable</p>}
        {used.flat().length < fields.nodes.flat().length && (
          <button type="button" class="link key" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Hide unused fields' : 'Show unused fields'}
          </button>
        )}
      </div>
      <dl ref={rows} tabIndex={0}>
        {nodes.map((node) => {
          const isDown = player.nodeStates.value[node]?.value?.condition === 'down'
          const own = shown[node] ?? []
          return (
            <div key={node} class={isDown ? 'is-down' : ''}>
              <dt>
                {nodeName(roles, node)} {isDown && <span class="fault">down</span>}
              </dt>
              <dd>
                {own.length > 0 ? (
                  <FieldList fields={own} step={step} />
                ) : (
                  <span class="key">in its initial state</span>
                )}
              </dd>
            </div>
          )
        })}
      </dl>
    </section>
  )
}
