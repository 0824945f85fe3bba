import { percentText } from '@quorate/primitives/quantity'
import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import { useState } from 'preact/hooks'
import { Plot } from '../../ui/plot.tsx'
import { Controls, Narration, Slider } from '../controls.tsx'
import { oddsRace } from '../games/nakamoto/odds-race.tsx'

export { breakIt as nakamotoBreakIt } from '../games/nakamoto/break-it.tsx'

export const doubleSpendRace = oddsRace(0.3)

const maxConfirmations = 30
const minChance = 1e-6

/** The fewest confirmations that bring the attacker's chance under one in a thousand. */
export function confirmationsNeeded(share: number): number {
  let confirmations = 1
  while (rosenfeldProbability(share, confirmations) >= 0.001) confirmations += 1
  return confirmations
}

export function oddsText(percent: number): string {
  const share = percent / 100
  return percent >= 50
    ? 'With half of the hash power or more, the attacker always catches up in the end. Waiting does not help.'
    : `After six confirmations the attacker’s chance is ${percentText(rosenfeldProbability(share, 6), { significantDigits: 2 })}. To get it under 0.1%, wait for ${confirmationsNeeded(share)}.`
}

export function Odds() {
  const [percent, setPercent] = useState(10)
  const chances = Array.from(
    { length: maxConfirmations + 1 },
    (_, count) => [count, rosenfeldProbability(percent / 100, count)] as const,
  ).filter(([, chance]) => chance >= minChance)
  const tickTexts = ['100%', '1%', '0.01%', '0.0001%']
  return (
    <>
      <Plot
        label="The chance of a double spend falls by a constant factor with each confirmation"
        height={280}
        x={{ title: 'confirmations', ticks: [0, 6, 12, 18, 24, maxConfirmations] }}
        y={{
          title: 'chance that the attack succeeds',
          ticks: [minChance, 1e-4, 1e-2, 1],
          isLogarithmic: true,
          text: (chance) => tickTexts[Math.round(-Math.log10(chance) / 2)] ?? '',
        }}
      >
        {({ x, y, line }) => (
          <g class="attacker">
            <path
              class="guide"
              d={line([
                [6, 1],
                [6, minChance],
              ])}
            />
            <path class="curve" d={line(chances)} />
            {chances.map(([count, chance]) => (
              <circle
                key={count}
                class="mark"
                cx={x(count)}
                cy={y(chance)}
                r={count === 6 ? 5 : 2.5}
              />
            ))}
          </g>
        )}
      </Plot>
      <Narration>{oddsText(percent)}</Narration>
      <Controls>
        <Slider
          label="The attacker’s hash power"
          min={5}
          max={50}
          step={5}
          value={percent}
          text={`${percent}%`}
          onInput={setPercent}
        />
      </Controls>
    </>
  )
}
