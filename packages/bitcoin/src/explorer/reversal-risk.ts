import { percentText } from '@quorate/primitives/quantity'
import { rosenfeldProbability } from '@quorate/protocols/nakamoto'
import { type Html, html } from '@quorate/reports/diagram/html'

/** The reader's assumptions about an attacker, and the depth that the reader waits for. */
export interface RiskSettings {
  /** Of the hash power. */
  readonly attackerPercent: number
  readonly finalDepth: number
}

const fields = { attacker: { initial: 10, max: 50 }, depth: { initial: 6, max: 30 } } as const
/** The bars span this many powers of ten. */
const decades = 6
/** Beyond this depth the formula's terms are too small for floating point. The risk only falls from there. */
const maxDepth = 500

export function riskSettingsOf(query: URLSearchParams): RiskSettings {
  const read = (name: keyof typeof fields) => {
    const { initial, max } = fields[name]
    return Math.min(max, Math.max(1, Math.round(Number(query.get(name))) || initial))
  }
  return { attackerPercent: read('attacker'), finalDepth: read('depth') }
}

export function riskSettingsForm({ attackerPercent, finalDepth }: RiskSettings): Html {
  const field = (name: keyof typeof fields, value: number) =>
    html`<input type="number" name="${name}" min="1" max="${fields[name].max}" value="${value}" required>`
  return html`<form id="settings" aria-label="Assumptions">
    <label>An attacker has ${field('attacker', attackerPercent)}% of the hash power.</label>
    <label>You wait for a depth of ${field('depth', finalDepth)}.</label>
    <noscript><button>Apply</button></noscript>
  </form>`
}

/** The probability that the attacker reverses a payment of this depth. */
function riskOf({ attackerPercent }: RiskSettings, depth: number): number {
  return rosenfeldProbability(attackerPercent / 100, Math.min(depth, maxDepth))
}

/** Ends the sentence "The payment is 6 blocks deep". The depth that the reader has chosen may not be safe. */
export function depthVerdict(settings: RiskSettings, depth: number): string {
  const missing = settings.finalDepth - depth
  if (settings.attackerPercent >= 50) return ', but no depth is safe against this attacker'
  if (missing > 0) return `, with ${missing} to go`
  return riskOf(settings, depth) >= 0.5
    ? ', but this attacker is likely to reverse it'
    : ': deep enough, if you accept the risk'
}

export function riskText(settings: RiskSettings, depth: number): string {
  const risk = riskOf(settings, depth)
  if (risk < 10 ** -decades) return `under ${percentText(10 ** -decades, { significantDigits: 1 })}`
  return `${depth > maxDepth && risk < 1 ? 'under ' : ''}${percentText(risk, { significantDigits: 3 })}`
}

/** The risk at each depth, from the mempool to the final depth. */
export function riskLadder(settings: RiskSettings, reached: number, caveat: string): Html {
  const depths = Array.from({ length: settings.finalDepth + 1 }, (_, depth) => depth)
  const rows = depths.concat(reached > settings.finalDepth ? reached : []).map((depth) => {
    const risk = riskOf(settings, depth)
    const width = 100 * Math.max(0, 1 + Math.log10(risk) / decades)
    return html`<li class="${depth > reached && 'ahead'}" aria-current="${depth === reached ? 'step' : 'false'}">
      <span>${depth === 0 ? 'Mempool' : `Depth ${depth}`}${depth === reached && ', now'}</span>
      <span class="bar" style="width:${width.toFixed(1)}%"></span>
      <span>${riskText(settings, depth)}</span></li>`
  })
  return html`<section><h2>Can the payment still be reversed?</h2><ol class="ladder">${rows}</ol>
    <p class="quiet">The probability of a double spend on a real network (Rosenfeld, 2012), on a logarithmic
    scale. ${caveat}</p></section>`
}
