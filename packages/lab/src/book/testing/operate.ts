import type { Locator } from 'playwright-core'
import { coveredLabels } from './covered-labels.ts'

/** The controls within `.game` that can make a figure's first move, the most prominent first. */
export const firstMoveSelectors = [
  '.game-rules input',
  '.is-primary',
  '.target:is(.is-suggested, :has(> .is-solid.tone-ink))',
  '.target',
]

/**
 * Makes a figure's first move, presses Next until it ends, Back once, and then its first target and each of its
 * switches. Returns what went wrong.
 */
export async function operate(figure: Locator): Promise<string[]> {
  const findCovered = await figure
    .page()
    .evaluateHandle<typeof coveredLabels>(`(${String(coveredLabels)})`)
  return figure.evaluate(operateInBrowser, { findCovered, firstMoves: firstMoveSelectors })
}

/**
 * The part of `operate` that runs in the browser.
 * @param imports `coveredLabels` and `firstMoveSelectors`, which code in the browser cannot import
 */
async function operateInBrowser(
  figure: HTMLElement,
  imports: { findCovered: (stage: Element) => string[]; firstMoves: string[] },
): Promise<string[]> {
  const { findCovered, firstMoves } = imports
  const maxSteps = 25
  const stage = figure.querySelector('.stage') as HTMLElement
  const problems = findCovered(stage)
  const enabled = (name: string) =>
    [...stage.querySelectorAll('button[aria-disabled=false]')].find(({ textContent }) =>
      textContent?.includes(name),
    )
  const press = async (control: Element | null | undefined) => {
    const before = stage.innerHTML
    control?.dispatchEvent(new MouseEvent('click', { bubbles: true }))
    await new Promise((resolve) => setTimeout(resolve))
    if (control && stage.innerHTML === before)
      problems.push(`${control.ariaLabel ?? control.textContent} does nothing`)
    if (/undefined|NaN/.test(stage.innerHTML)) problems.push('the picture has an undefined value')
    if (stage.scrollWidth > stage.clientWidth + 12)
      problems.push('the picture is wider than the page')
    problems.push(...findCovered(stage))
  }
  const game = stage.querySelector('.game')
  if (game?.querySelector('.game-buttons')) problems.push('the general controls come before a move')
  const buttons = [...(game?.querySelectorAll('.figure-button') ?? [])]
  if (
    buttons.length > 2 ||
    buttons.some((button) => !button.matches('.is-primary[aria-disabled=false]'))
  )
    problems.push('the figure opens with a button that is not its own action')
  const ownAction = firstMoves.map((selector) => game?.querySelector(selector)).find(Boolean)
  if (game && !ownAction) problems.push('the figure has no prominent action')
  await press(ownAction)
  for (let step = 0; step < maxSteps && enabled('Next'); step += 1) await press(enabled('Next'))
  await press(enabled('Back'))
  await press(enabled('Start again'))
  await press(stage.querySelector('.target'))
  for (const toggle of stage.querySelectorAll('.game-switches [role=switch]')) await press(toggle)
  await press(enabled('Choose another rule'))
  const ruleCount = stage.querySelectorAll('.game-rules input').length
  for (let rule = 0; rule < ruleCount; rule += 1) {
    await press(stage.querySelectorAll('.game-rules input')[rule])
    await press(enabled('Choose another rule'))
  }
  return [...new Set(problems)]
}
