import { percentText } from '@quorate/primitives/quantity'
import type { RunReport } from '@quorate/simulator/experiments'
import { useState } from 'preact/hooks'
import { Controls, Narration, Slider } from '../controls.tsx'
import { useSimulation } from '../use-simulation.ts'
import { Bars } from './pictures/bars.tsx'
import './sybil.css'

export const honestNodes = 6
export const maxIdentities = 8

/** The attacker's nodes come first, so one of them is the primary. */
export function votingRun(identities: number): string {
  const attackers = Array.from(
    { length: identities },
    (_, node) => `&byzantine=${node}=equivocates`,
  )
  return `protocol=pbft&nodes=${honestNodes + identities}&network=lan&seed=1&clients=2&reads=0&think-time=50ms&for=300ms&allow-excess-faults${attackers.join('')}`
}

export function hasDisagreement({ properties }: RunReport): boolean {
  return properties.some(({ name, witness }) => name === 'state-machine safety' && witness)
}

export function SybilAttack() {
  const [identities, setIdentities] = useState(1)
  const address = votingRun(identities)
  const { result, status } = useSimulation('report', address)
  const share = identities / (honestNodes + identities)
  const guide = { at: 1 / 3, text: 'one third' }
  return (
    <>
      <Identities count={identities} />
      <Bars
        isBusy={false}
        bars={[
          {
            name: 'Your share of the votes',
            length: share,
            text: percentText(share, { significantDigits: 2 }),
            tone: 'attacker',
            guide,
          },
        ]}
      />
      <Narration>
        {!result ? (
          status
        ) : hasDisagreement(result) ? (
          <b class="broken">
            You have broken it. Two honest nodes have executed different commands at the same place
            in the log.
          </b>
        ) : (
          'Your nodes lie as well as they can, and the honest nodes still do not disagree.'
        )}
      </Narration>
      <IdentitySlider {...{ identities, setIdentities, address }} />
    </>
  )
}

export const lotteryRounds = 400

/** The attacker's one computer is divided among its identities. */
export function lotteryRun(identities: number): string {
  const power = [...new Array(identities).fill(1), ...new Array(honestNodes).fill(identities)]
  return `protocol=nakamoto&nodes=${power.length}&network=lan&seed=1&param=chain=1&until=${lotteryRounds}&hash-power=${power.join()}`
}

export function attackerWins({ chain, nodes }: RunReport): number {
  return (chain?.minerShares ?? [])
    .slice(0, nodes - honestNodes)
    .reduce((sum, share) => sum + share, 0)
}

export function SybilAgainstWork() {
  const [identities, setIdentities] = useState(1)
  const address = lotteryRun(identities)
  const { result, latest, status } = useSimulation('report', address)
  const names = identities / (honestNodes + identities)
  const wins = latest ? attackerWins(latest) : 0
  return (
    <>
      <Identities count={identities} />
      <Bars
        isBusy={!result}
        bars={[
          {
            name: 'Your share of the identities',
            length: names,
            text: percentText(names, { significantDigits: 2 }),
            tone: 'none',
          },
          {
            name: 'Your share of the wins',
            length: wins,
            text: percentText(wins, { significantDigits: 2 }),
            tone: 'attacker',
            guide: { at: 1 / (honestNodes + 1), text: 'one computer in seven' },
          },
        ]}
      />
      <Narration>
        {result
          ? `You won ${Math.round(wins * lotteryRounds)} of ${lotteryRounds} draws${identities > 1 ? `, with ${identities} identities sharing one computer` : ''}.`
          : status}
      </Narration>
      <IdentitySlider {...{ identities, setIdentities, address }} />
    </>
  )
}

function Identities({ count }: { readonly count: number }) {
  const marks = (length: number) => (
    <span>
      {Array.from({ length }, (_, i) => (
        <i key={i} />
      ))}
    </span>
  )
  return (
    <div class="identities">
      <p>{marks(honestNodes)}six honest people</p>
      <p class="fault">{marks(count)}you</p>
    </div>
  )
}

interface IdentitySliderProps {
  readonly identities: number
  readonly setIdentities: (identities: number) => void
  readonly address: string
}

function IdentitySlider({ identities, setIdentities, address }: IdentitySliderProps) {
  return (
    <Controls address={address}>
      <Slider
        label="Your identities"
        min={1}
        max={maxIdentities}
        value={identities}
        onInput={setIdentities}
      />
    </Controls>
  )
}
