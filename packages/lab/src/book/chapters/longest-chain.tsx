import { mainnet, retarget, workOf } from '@quorate/bitcoin-rules'
import { percentText } from '@quorate/primitives/quantity'
import { useState } from 'preact/hooks'
import { Plot } from '../../ui/plot.tsx'
import { Controls, Narration, Slider } from '../controls.tsx'
import type { RunFigure } from '../figure.ts'
import { useSimulation } from '../use-simulation.ts'
import { Bars } from './pictures/bars.tsx'
import { branches } from './pictures/branches.tsx'
import { Spread } from './pictures/spread.tsx'

export const gossip: RunFigure = {
  View: Spread,
  scenes: [
    {
      scenario: 'protocol=nakamoto&nodes=30&seed=4&for=590s',
      fromSeconds: 585.9,
      toSeconds: 587.7,
      narration: [
        [585.9, 'Thirty nodes around the world have the same chain.'],
        [585.96, 'Node 0 finds a block, and sends it to its peers.'],
        [586.433, 'Those who have it pass it on. After half a second, half of the nodes have it.'],
        [587.536, 'In under two seconds it has reached them all.'],
      ],
    },
  ],
}

const slowNetwork = 'protocol=nakamoto&nodes=4&network=lan&seed=3&fault=delay:600ms@0s&until=9'

export const fork: RunFigure = {
  View: branches({ heights: [4, 7] }),
  playSeconds: 9,
  scenes: [
    {
      scenario: slowNetwork,
      fromSeconds: 52.5,
      toSeconds: 57,
      narration: [
        [52.5, 'Node 3 has just found block 5, and the news is on its way.'],
        [53.29, 'Node 3 finds block 6.'],
        [54.13, 'Before it hears of that, node 1 finds a block 6 of its own.'],
        [
          55.09,
          'Nodes 0 and 2 heard of node 3’s block first, and mine on it. Node 1 stays with its own.',
        ],
      ],
    },
  ],
}

export const forkResolved: RunFigure = {
  View: branches({ heights: [4, 7] }),
  playSeconds: 7,
  scenes: [
    {
      scenario: slowNetwork,
      fromSeconds: 57,
      toSeconds: 62,
      narration: [
        [57, 'Two branches with equal work.'],
        [58.79, 'Node 2 finds block 7, on top of node 3’s block. That branch now has more work.'],
        [60.6, 'Node 1 hears of it and switches. Its own block is stale.'],
      ],
    },
  ],
}

export const intervalsSeconds = [600, 60, 20, 10, 5, 2]

export function intervalRun(seconds: number): string {
  return `protocol=nakamoto&nodes=12&seed=1&until=400&param=targetSpacingSeconds=${seconds}&param=confirmations=1000`
}

export function StaleBlocks() {
  const [chosen, choose] = useState(0)
  const seconds = intervalsSeconds[chosen] ?? 0
  const address = intervalRun(seconds)
  const { result, latest, status } = useSimulation('report', address)
  const { staleRate = 0, blocks = 0, height = 0, maxReorgDepth = 0 } = latest?.chain ?? {}
  return (
    <>
      <Bars
        isBusy={!result}
        bars={[
          {
            name: 'Blocks that went stale',
            length: staleRate,
            text: percentText(staleRate, { significantDigits: 2 }),
            tone: 'attacker',
          },
        ]}
      />
      <Narration>
        {result
          ? `${blocks - height} of ${blocks} blocks went stale. The deepest reorganisation undid ${maxReorgDepth} ${maxReorgDepth === 1 ? 'block' : 'blocks'}.`
          : status}
      </Narration>
      <Controls address={address}>
        <Slider
          label="Time between blocks"
          min={0}
          max={intervalsSeconds.length - 1}
          value={chosen}
          text={seconds < 60 ? `${seconds} s` : `${seconds / 60} min`}
          onInput={choose}
        />
      </Controls>
    </>
  )
}

const factors = [0.25, 0.5, 1, 2, 4, 10]
const periods = [1, 2, 3, 4, 5, 6]

/** The mean minutes between blocks in each period, if the hash power is multiplied at the start of the third. */
export function minutesPerBlock(factor: number): number[] {
  let bits = 0x1b0404cb
  const hashesPerSecond = Number(workOf(bits)) / mainnet.targetSpacingSeconds
  return periods.map((period) => {
    const seconds = Number(workOf(bits)) / (hashesPerSecond * (period < 3 ? 1 : factor))
    bits = retarget(bits, 0, Math.round(mainnet.retargetInterval * seconds), mainnet)
    return seconds / 60
  })
}

export function Difficulty() {
  const [chosen, choose] = useState(3)
  const factor = factors[chosen] ?? 1
  const minutes = minutesPerBlock(factor).map((value) => Number(value.toFixed(1)))
  const settled = minutes.findLastIndex((value) => value !== 10) + 2
  return (
    <>
      <Plot
        label={`Minutes between blocks in six periods: ${minutes.join(', ')}`}
        x={{
          title: 'period of 2,016 blocks',
          ticks: [0.5, ...periods, 6.5],
          text: (tick) => (Number.isInteger(tick) ? String(tick) : ''),
        }}
        y={{ title: 'minutes between blocks', ticks: [0, 10, 20, 30, 40] }}
      >
        {({ x, y }) =>
          minutes.map((value, i) => (
            <g key={i} class={value === 10 ? 'none' : 't1'}>
              <rect
                class="mark"
                x={x(i + 0.7)}
                width={x(1.6) - x(1)}
                y={y(value)}
                height={y(0) - y(value)}
              />
              <text class="name" x={x(i + 1)} y={y(value) - 5} text-anchor="middle">
                {value}
              </text>
            </g>
          ))
        }
      </Plot>
      <Narration>
        {factor === 1
          ? 'While the hash power stays the same, so does the difficulty.'
          : `Blocks come ${factor > 1 ? 'too fast' : 'too slowly'}, so the difficulty ${factor > 1 ? 'rises' : 'falls'}. From period ${settled} on, they take ten minutes again.`}
      </Narration>
      <Controls>
        <Slider
          label="Hash power from period 3 on"
          min={0}
          max={factors.length - 1}
          value={chosen}
          text={`× ${factor}`}
          onInput={choose}
        />
      </Controls>
    </>
  )
}
