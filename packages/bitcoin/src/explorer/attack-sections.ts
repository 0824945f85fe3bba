import { formatInteger } from '@quorate/primitives/quantity'
import { type Content, type Html, html } from '@quorate/reports/diagram/html'
import { defaultHashesPerSecond, maxHashesPerSecond } from '../network/hash-rate.ts'
import type { NetworkStatus, TakeBackStatus } from '../network/network-status.ts'
import { controlButton } from './network-parts.ts'
import type { NetworkView } from './network-view.ts'
import { pluralize } from './page-parts.ts'

const rates = [0, 1, 2, 5]
  .map((factor) => factor * defaultHashesPerSecond)
  .concat(maxHashesPerSecond)

export function attackControls({ hashesPerSecond, isOnline }: NetworkStatus): Html {
  const rateButtons = rates.map((rate) =>
    controlButton(
      `hash-rate?rate=${rate}`,
      rate === 0 ? 'Off' : `${rate / defaultHashesPerSecond}×`,
      html`aria-pressed="${String(rate === hashesPerSecond)}"`,
    ),
  )
  return html`<section class="sheet"><h2>Try a majority attack</h2>
    <p>Nodes follow the branch with the most work, so a miner who is faster than all others together can undo a payment.
      Pay somebody and wait for a confirmation. Go offline, press “Take this payment back”, and raise your hash rate.
      Go online when your height has passed the payee's.</p>
    <div class="control">
      <p><b>Hash rate</b><br>${formatInteger(hashesPerSecond)} hashes per second</p>
      <div role="group" aria-label="Hash rate">${rateButtons}</div>
    </div>
    <div class="control">
      <p><b>You are ${isOnline ? 'online' : 'offline'}</b><br>While you are offline, you mine in secret.</p>
      ${controlButton('connection', isOnline ? 'Go offline' : 'Go online', html`name="online" value="${String(!isOnline)}"`)}
    </div></section>`
}

/**
 * The race between the owner's branch and the branch of the other nodes. A branch that is ahead is the node's
 * chain, so giving up would change nothing then.
 */
export function raceState({ status, undone }: NetworkView): Content {
  const { takeBack, isOnline } = status
  if (takeBack === undefined) return undefined
  const { payment, state, forkHeight, ownBlocks, otherBlocks } = takeBack
  const link = html`<a href="/tx/${payment}">the payment</a>`
  if (state === 'succeeded')
    return (
      undone.some(({ id }) => id === payment) &&
      html`<div class="alert"><p><strong>Your attack has succeeded.</strong>
        Another node has switched to your branch, where ${link} never happened.
        ${status.hashesPerSecond > defaultHashesPerSecond && 'Lower your hash rate again, or the difficulty will rise for everybody.'}</p></div>`
    )
  return html`<div class="alert"><p><strong>You are taking ${link} back. Your branch ${standing(takeBack)} the other branch${!isOnline && ', as far as your node knows'}.</strong>
    After block ${forkHeight}, your branch has ${pluralize(ownBlocks, 'block')}, and the other branch
    has ${otherBlocks}${!isOnline && ' that you know of'}.
    ${!lengthsShowLead(takeBack) && 'The blocks differ in difficulty, and nodes compare the work of branches, not their length.'}
    ${advice(status, takeBack)}</p>
    ${state === 'behind' && controlButton('give-up', 'Give up')}</div>`
}

function standing(takeBack: TakeBackStatus): string {
  const isAhead = takeBack.state === 'ahead'
  if (takeBack.isTied) return 'is level with'
  if (lengthsShowLead(takeBack)) return isAhead ? 'is ahead of' : 'is behind'
  return `has ${isAhead ? 'more' : 'less'} work than`
}

/** After a retarget, the branch with more work need not be the longer branch. */
function lengthsShowLead({ state, isTied, ownBlocks, otherBlocks }: TakeBackStatus): boolean {
  return Math.sign(ownBlocks - otherBlocks) === (isTied ? 0 : state === 'ahead' ? 1 : -1)
}

function advice(
  { isOnline, hashesPerSecond }: NetworkStatus,
  { state, isTied }: TakeBackStatus,
): string {
  if (state === 'ahead' && !isTied)
    return isOnline
      ? 'No peer has switched to your branch yet.'
      : 'The others keep mining, so look at the height on another node’s page. When yours has passed it, go online.'
  if (hashesPerSecond === 0) return 'You are not mining. Raise your hash rate.'
  return 'Your branch pays the same coins back to you, and wins if it gets more work.'
}
