import { eyalSirerRevenue } from '@quorate/comparison/published-results/nakamoto/selfish-mining'
import { percentText } from '@quorate/primitives/quantity'
import { strategyText } from '@quorate/user-chains/strategy-text'
import { useEffect, useRef, useState } from 'preact/hooks'
import { toneOf } from '../../ui/period-tone.ts'
import { Plot } from '../../ui/plot.tsx'
import { Choice, Controls, Narration, Slider } from '../controls.tsx'
import type { FigureProps, RunFigure } from '../figure.ts'
import { useSimulation } from '../use-simulation.ts'
import { Bars } from './pictures/bars.tsx'
import { branches } from './pictures/branches.tsx'
import type { Measurement, TieRule } from './pictures/tie-rules.ts'
// oxlint-disable-next-line import/default -- Vite provides this export: the text of the file.
import source from './pictures/tie-rules.ts?raw'
import './incentives.css'

export const hashPercents = [40, 30, 20, 10]
export const blockCounts = [10, 100, 2_000]

export function honestRun(blocks: number): string {
  return `protocol=nakamoto&nodes=4&network=lan&seed=4&param=chain=1&hash-power=${hashPercents.join()}&until=${blocks}`
}

export function Rewards() {
  const [chosen, choose] = useState(0)
  const address = honestRun(blockCounts[chosen] ?? 0)
  const { result, latest, status } = useSimulation('report', address)
  const bars = hashPercents.map((percent, node) => {
    const share = latest?.chain?.minerShares[node] ?? 0
    const guide = { at: percent / 100, text: `${percent}% of the hash power` }
    return {
      name: `Rewards of node ${node}`,
      length: share,
      text: percentText(share, { significantDigits: 2 }),
      tone: toneOf(node + 1),
      guide,
    }
  })
  const gap = bars.reduce((max, { length, guide }) => Math.max(max, Math.abs(length - guide.at)), 0)
  return (
    <>
      <Bars bars={bars} isBusy={!result} />
      <Narration>
        {result
          ? `Every miner’s share of the rewards is within ${Math.ceil(100 * gap - 1e-9)} percentage points of its share of the hash power.`
          : status}
      </Narration>
      <Controls address={address}>
        <Choice
          isPrimary
          label="Length of the run"
          options={blockCounts.map((count) => `${count.toLocaleString('en')} blocks`)}
          chosen={chosen}
          onChoose={choose}
        />
      </Controls>
    </>
  )
}

export const selfishMining: RunFigure = {
  View: branches({ heights: [0, 3], attacker: 0 }),
  playSeconds: 3,
  scenes: [
    {
      scenario:
        'protocol=nakamoto&nodes=4&network=lan&seed=3&byzantine=0=selfish-mining&hash-power=40,20,20,20&until=4',
      toSeconds: 45,
      narration: [
        [0, 'Node 0 has 40% of the hash power.'],
        [4.053042, 'It finds block 1, and tells nobody. The others go on looking for a block 1.'],
        [24.630077, 'It finds block 2 as well, and is now two ahead.'],
        [
          30.940785,
          'Node 2 finds a block 1. At once node 0 publishes both of its own, and node 2’s block is stale.',
        ],
        [
          40.454663,
          'Everybody builds on node 0’s blocks. All that the others did in the meantime earned them nothing.',
        ],
      ],
    },
  ],
}

export const selfishBlocks = 3_000

/** The other miners are one node, so the attacker never wins a tie by being heard first. */
export function selfishRun(percent: number): string {
  return `protocol=nakamoto&nodes=2&network=lan&seed=5&byzantine=0=selfish-mining&hash-power=${percent},${100 - percent}&param=chain=1&param=confirmations=10000&until=${selfishBlocks}`
}

const expected = Array.from(
  { length: 49 },
  (_, percent) => [percent / 100, eyalSirerRevenue(percent / 100, 0)] as const,
)

function RevenuePlot({ label, children }: Pick<Parameters<typeof Plot>[0], 'label' | 'children'>) {
  const ticks = [0, 0.1, 0.2, 0.3, 0.4, 0.5]
  const power = { title: 'share of the hash power', ticks, text: percentText }
  const pay = { title: 'share of the rewards', ticks: [0, 0.2, 0.4, 0.6, 0.8], text: percentText }
  return (
    <Plot label={label} height={300} x={power} y={pay}>
      {({ x, y, line }) => (
        <>
          <path class="curve t1" d={line(ticks.map((share) => [share, share]))} />
          <text class="name t1" x={x(0.5)} y={y(0.4) + 14} text-anchor="end">
            honest
          </text>
          {children({ x, y, line })}
        </>
      )}
    </Plot>
  )
}

export function SelfishRevenue() {
  const [percent, setPercent] = useState(20)
  const address = selfishRun(percent)
  const { result, status } = useSimulation('report', address)
  const share = result?.chain?.minerShares[0]
  return (
    <>
      <RevenuePlot label="A selfish miner’s share of the rewards passes an honest miner’s at one third of the hash power">
        {({ x, y, line }) => (
          <>
            <path
              class="curve attacker"
              d={line(expected.filter(([, revenue]) => revenue <= 0.8))}
            />
            <text class="name attacker" x={x(0.44)} y={y(0.68)} text-anchor="end">
              selfish
            </text>
            <path
              class="guide"
              d={line([
                [percent / 100, 0],
                [percent / 100, 0.8],
              ])}
            />
            {share !== undefined && (
              <circle class="mark attacker" cx={x(percent / 100)} cy={y(share)} r={5} />
            )}
          </>
        )}
      </RevenuePlot>
      <Narration>
        {share === undefined
          ? status
          : `In this run of ${selfishBlocks.toLocaleString('en')} blocks, the selfish miner got ${percentText(share, { significantDigits: 2 })} of the rewards. Honest mining would pay about ${percent}%.`}
      </Narration>
      <Controls address={address}>
        <Slider
          label="The selfish miner’s hash power"
          min={5}
          max={45}
          step={5}
          value={percent}
          text={`${percent}%`}
          onInput={setPercent}
        />
      </Controls>
    </>
  )
}

const rules: TieRule[] = ['First seen', 'Lowest hash', 'Newest timestamp']

/** Read from the source file, because the build minifies the function itself. */
export const codeOf = (rule: TieRule) => new RegExp(`'${rule}': (.+ => .+),`).exec(source)?.[1]

/** Measures a rule in a worker. Results are kept, so a reader can go back and forth. */
function useMeasurement(rule: TieRule, isVisible: boolean): Measurement {
  const [known, setKnown] = useState<Partial<Record<TieRule, Measurement>>>({})
  const isDone = known[rule]?.threshold !== undefined
  useEffect(() => {
    if (isDone || !isVisible) return undefined
    const keep = (found: Measurement) => setKnown((all) => ({ ...all, [rule]: found }))
    const worker = new Worker(new URL('./pictures/tie-rules-worker.ts', import.meta.url), {
      type: 'module',
    })
    worker.onmessage = ({ data }) => keep(data)
    worker.onerror = ({ message }) => keep({ points: [], error: message || 'it failed to load' })
    worker.postMessage(rule)
    return () => worker.terminate()
  }, [rule, isDone, isVisible])
  return known[rule] ?? { points: [] }
}

export function TieRules({ isVisible }: FigureProps) {
  const [chosen, choose] = useState(0)
  const rule = rules[chosen] as TieRule
  const { points, threshold, error } = useMeasurement(rule, isVisible)
  // During a search the marker waits where it was, so that the reader sees it move.
  const marker = useRef(0)
  marker.current = threshold?.hashShare ?? marker.current
  const status = error ? `This figure cannot run: ${error}` : 'Simulating…'
  return (
    <div class="tie-rules" aria-busy={!threshold && !error}>
      <Controls>
        <Choice
          isPrimary
          label="Which block wins a tie"
          options={rules}
          chosen={chosen}
          onChoose={choose}
        />
      </Controls>
      <p class="key">This code gets two tied blocks in order of arrival, and returns the winner:</p>
      <code>{codeOf(rule)}</code>
      <RevenuePlot label={`${rule}: the attacker’s share of the rewards by its hash power`}>
        {({ x, y, line }) => (
          <>
            <g class="threshold" style={{ translate: `${x(marker.current)}px` }}>
              <path class="guide" d={`M0 ${y(0)}V${y(0.8)}`} />
              <text class="name" x={6} y={y(0.8) + 16}>
                {threshold ? 'threshold' : !error && 'searching…'}
              </text>
            </g>
            <path class="curve attacker" d={line(points)} />
            {points.map(([share, revenue]) => (
              <circle key={share} class="mark attacker" cx={x(share)} cy={y(revenue)} r={3.5} />
            ))}
            <text class="name attacker" x={x(0.41)} y={y(0.6) + 14}>
              attacker
            </text>
          </>
        )}
      </RevenuePlot>
      <Narration>
        {threshold
          ? `Cheating pays from ${percentText(threshold.hashShare, { maxDecimals: 2 })} of the hash power. ${strategyText(threshold.strategy)}`
          : status}
      </Narration>
      <p class="key">The threshold is the least share that was found to pay, not a guarantee.</p>
    </div>
  )
}
