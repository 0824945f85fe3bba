import { maxOf } from '@quorate/protocol-api'
import { useState } from 'preact/hooks'
import { Controls, Slider } from '../../controls.tsx'
import { Bars } from './bars.tsx'
import { messageCountsOf } from './message-count.ts'

/** One bar per protocol, for the number of nodes that the reader chooses. */
export function MessageCounts() {
  const [nodes, setNodes] = useState(4)
  const counts = messageCountsOf(nodes)
  const maxMessages = maxOf(counts.map(({ messages }) => messages))
  const bars = counts.map(({ title, messages }, index) => ({
    name: title,
    length: messages / maxMessages,
    text: `${messages.toLocaleString('en-GB')} messages`,
    tone: `t${index + 1}`,
  }))
  return (
    <>
      <Bars bars={bars} isBusy={false} />
      <Controls>
        <Slider label="Nodes" value={nodes} min={4} max={100} step={3} onInput={setNodes} />
      </Controls>
    </>
  )
}
