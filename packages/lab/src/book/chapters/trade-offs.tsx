import type { RunReport } from '@quorate/simulator/experiments'
import { useState } from 'preact/hooks'
import { Controls, Narration, Slider } from '../controls.tsx'
import type { RunFigure } from '../figure.ts'
import { useSimulation } from '../use-simulation.ts'
import { Bars } from './pictures/bars.tsx'
import { Histories } from './pictures/histories.tsx'

export const evenSplit: RunFigure = {
  View: Histories,
  scenes: [
    {
      label: 'PBFT',
      scenario:
        'protocol=pbft&nodes=4&network=lan&seed=1&clients=1&reads=0&think-time=300ms&fault=partition:0,1|2,3@1s+1.5s&for=4s',
      fromSeconds: 0.2,
      toSeconds: 3.3,
      narration: [
        [0.2, 'Four nodes commit the same entries.'],
        [1, 'The network splits. Neither half has a quorum, so nothing more is committed.'],
        [2.54, 'It heals, and the log goes on from where it stopped. Nothing has been undone.'],
      ],
    },
    {
      label: 'Nakamoto',
      scenario:
        'protocol=nakamoto&nodes=4&network=lan&seed=1&fault=partition:0,1|2,3@30s+50s&for=100s',
      toSeconds: 90,
      narration: [
        [0, 'Four miners extend the same chain.'],
        [30, 'The network splits. Each half goes on mining, and builds a history of its own.'],
        [80, 'It heals. With the next block, the halves learn of each other.'],
        [84.9, 'The branch with more work wins. The other half’s block 4 is undone.'],
      ],
    },
  ],
}

export const sizes = [4, 8, 16, 32, 64, 100]

export function sizeRuns(nodes: number): [pbft: string, nakamoto: string] {
  return [
    `protocol=pbft&nodes=${nodes}&network=lan&seed=1&clients=1&reads=0&until=5`,
    `protocol=nakamoto&nodes=${nodes}&seed=1&until=30`,
  ]
}

export function messagesPerNode({ metrics, nodes }: RunReport): number {
  return Math.round(metrics.messages / metrics.decisions / nodes)
}

const maxMessages = 220

export function Growth() {
  const [chosen, choose] = useState(0)
  const nodes = sizes[chosen] ?? 0
  const [pbftRun, nakamotoRun] = sizeRuns(nodes)
  const [pbft, nakamoto] = [useSimulation('report', pbftRun), useSimulation('report', nakamotoRun)]
  const bar = (name: string, tone: string, report: RunReport | undefined) => {
    const count = report ? messagesPerNode(report) : 0
    return { name, tone, length: count / maxMessages, text: String(count) }
  }
  const waiting = [pbft, nakamoto].find(({ result }) => !result)
  return (
    <>
      <Bars
        isBusy={waiting !== undefined}
        bars={[
          bar('PBFT, for one log entry', 't1', pbft.latest),
          bar('Nakamoto, for one block', 't2', nakamoto.latest),
        ]}
      />
      <Narration>
        {waiting?.status ?? `The messages that each of ${nodes} nodes sends, on average.`}
      </Narration>
      <Controls address={pbftRun}>
        <Slider
          label="Nodes"
          min={0}
          max={sizes.length - 1}
          value={chosen}
          text={String(nodes)}
          onInput={choose}
        />
      </Controls>
    </>
  )
}
