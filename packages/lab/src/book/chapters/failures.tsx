import type { Recording } from '@quorate/lab-recorder'
import { durationText } from '@quorate/primitives/quantity'
import { useState } from 'preact/hooks'
import { Plot } from '../../ui/plot.tsx'
import { Choice, Controls, Narration, Slider } from '../controls.tsx'
import { useSimulation } from '../use-simulation.ts'

export { silence } from '../games/basics/silence.tsx'

const twoNodes = 'protocol=failure-detector&nodes=2&network=wan&seed=1&for=6s'
export const unsteadyRun = `${twoNodes}&synchrony=async`

/** The delay of each of node 1's heartbeats, by the time at which it was sent. */
export function delaysOf({ messages }: Recording) {
  return messages
    .filter(({ from }) => from === 1)
    .map(({ sentMicros, arrivesMicros }) => ({
      seconds: sentMicros / 1e6,
      delayMs: (arrivesMicros - sentMicros) / 1e3,
    }))
}

/** How long node 0 had heard nothing, each time that a heartbeat arrived. */
export function silencesOf({ messages, toMicros }: Recording) {
  const arrivals = messages
    .filter(({ from, arrivesMicros }) => from === 1 && arrivesMicros <= toMicros)
    .map(({ arrivesMicros }) => arrivesMicros)
    .sort((one, other) => one - other)
  return arrivals
    .slice(1)
    .map((micros, i) => ({ seconds: micros / 1e6, silenceMs: (micros - (arrivals[i] ?? 0)) / 1e3 }))
}

const timeAxis = { title: 'time in seconds', ticks: [0, 1, 2, 3, 4, 5, 6] }

export function Timeout() {
  const { result, status } = useSimulation('record', unsteadyRun)
  const [timeoutMs, setTimeoutMs] = useState(140)
  const silences = result ? silencesOf(result) : []
  const alarms = silences.filter(({ silenceMs }) => silenceMs > timeoutMs).length
  return (
    <>
      <Plot
        label="The silences between heartbeats, and the timeout"
        x={timeAxis}
        y={{ title: 'silence before a heartbeat, in ms', ticks: [0, 100, 200, 300] }}
      >
        {({ x, y, line }) => (
          <>
            {silences.map(({ seconds, silenceMs }) => (
              <path
                key={seconds}
                class={silenceMs > timeoutMs ? 'curve failure' : 'curve none'}
                d={`M${x(seconds)} ${y(0)}V${y(silenceMs)}`}
              />
            ))}
            <path
              class="curve"
              d={line([
                [0, timeoutMs],
                [6, timeoutMs],
              ])}
            />
            <text class="name" x={x(3.6)} y={y(timeoutMs) - 7} text-anchor="middle">
              timeout
            </text>
          </>
        )}
      </Plot>
      <Narration>
        {result
          ? `${alarms === 0 ? 'No' : alarms} false ${alarms === 1 ? 'alarm' : 'alarms'} in these six seconds. A real crash would go unnoticed for up to ${timeoutMs}\u00a0ms.`
          : status}
      </Narration>
      <Controls address={unsteadyRun}>
        <Slider
          label="Timeout"
          min={100}
          max={300}
          step={20}
          value={timeoutMs}
          text={`${timeoutMs} ms`}
          onInput={setTimeoutMs}
        />
      </Controls>
    </>
  )
}

export const timingModels = [
  {
    label: 'Synchronous',
    address: `${twoNodes}&synchrony=sync`,
    boundFromSeconds: 0,
    text: 'Every delay is below a bound that the nodes know.',
  },
  {
    label: 'Asynchronous',
    address: unsteadyRun,
    boundFromSeconds: undefined,
    text: 'Most messages are quick, but there is no bound. A longer delay is always possible.',
  },
  {
    label: 'Partially synchronous',
    address: `${twoNodes}&synchrony=partial:3s`,
    boundFromSeconds: 3,
    text: 'For a while, anything can happen. From some moment on, the bound holds. The nodes do not know when.',
  },
] as const

export const boundMs = 30

export function Synchrony() {
  const [chosen, choose] = useState(0)
  const { address, boundFromSeconds, text } = timingModels[chosen] ?? timingModels[0]
  const { result, status } = useSimulation('record', address)
  const y = {
    title: 'delay of a message',
    ticks: [10, 100, 1_000, 10_000],
    isLogarithmic: true,
    text: (ms: number) => durationText(ms),
  }
  return (
    <>
      <Plot label={`The delay of each message. ${text}`} x={timeAxis} y={y}>
        {({ x, y, line }) => (
          <>
            {(result ? delaysOf(result) : []).map(({ seconds, delayMs }) => (
              <circle key={seconds} class="mark t1" cx={x(seconds)} cy={y(delayMs)} r={2.5} />
            ))}
            {boundFromSeconds !== undefined && (
              <>
                <path
                  class="curve"
                  d={line([
                    [boundFromSeconds, boundMs],
                    [6, boundMs],
                  ])}
                />
                <text class="name" x={x(6)} y={y(boundMs) - 7} text-anchor="end">
                  bound
                </text>
              </>
            )}
          </>
        )}
      </Plot>
      <Narration>{result ? text : status}</Narration>
      <Controls address={address}>
        <Choice
          isPrimary
          label="Timing model"
          options={timingModels.map(({ label }) => label)}
          chosen={chosen}
          onChoose={choose}
        />
      </Controls>
    </>
  )
}
