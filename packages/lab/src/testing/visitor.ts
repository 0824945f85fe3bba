import axe from 'axe-core'
import type { Locator, Page } from 'playwright-core'

type Role = Parameters<Page['getByRole']>[0]

export type Way = 'mouse' | 'keyboard' | 'touch'

/** A simulated user, who operates the page by its visible labels with the mouse, the keyboard or a finger. */
export class Visitor {
  readonly page: Page
  private readonly way: Way

  constructor(page: Page, way: Way) {
    this.page = page
    this.way = way
  }

  get fragment(): string {
    return new URL(this.page.url()).hash
  }

  /** Waits until the page is idle. */
  async settle(): Promise<void> {
    await this.page.locator('body:has(main):not(:has([aria-busy=true]))').waitFor()
  }

  find(name: string | RegExp, role: Role = 'button'): Locator {
    return this.page.getByRole(role, { name, exact: true }).first()
  }

  async press(name: string | RegExp, role: Role = 'button'): Promise<void> {
    await this.pressControl(this.find(name, role), role)
  }

  async pressControl(control: Locator, role: Role = 'button'): Promise<void> {
    if (this.way === 'mouse') await control.click()
    else if (this.way === 'touch') await control.tap()
    else {
      await this.reach(control)
      await this.page.keyboard.press(role === 'radio' || role === 'switch' ? 'Space' : 'Enter')
    }
    await this.settle()
  }

  async sees(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).first().waitFor()
  }

  async read(selector: string): Promise<string> {
    return (await this.page.locator(selector).allInnerTexts()).join('\n')
  }

  async traceHash(): Promise<string> {
    await this.press('Report')
    const hash = await this.read('.trace-hash')
    await this.press('Report')
    return hash
  }

  async openFile(name: string, content: string | Uint8Array): Promise<void> {
    const file = { name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) }
    await this.page.getByLabel('Open a trace').setInputFiles(file)
    await this.settle()
  }

  /** The accessibility violations that axe finds, plus one if the page scrolls sideways. */
  async barriers(): Promise<string[]> {
    if (await this.page.evaluate(() => !('axe' in globalThis))) await this.page.evaluate(axe.source)
    return await this.page.evaluate(async () => {
      const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run({
        resultTypes: ['violations'],
      })
      const found = violations.map(
        ({ id, nodes: [node] }) => `${id}: ${node?.html} ${node?.failureSummary}`,
      )
      const { scrollWidth, clientWidth } = document.documentElement
      return scrollWidth > clientWidth ? [...found, 'the page scrolls sideways'] : found
    })
  }

  /** Moves the focus to a control: by Tab, and by an arrow within a group. */
  private async reach(control: Locator): Promise<void> {
    const element = await control.elementHandle()
    for (let presses = 0; presses < 80; presses += 1) {
      const key = await element?.evaluate((wanted) => {
        const focused = document.activeElement as Element
        if (focused === wanted) return undefined
        const groups = ['.node', '.grip', '[role=tab]', '[type=radio]']
        const isBeside = wanted.parentElement === focused.parentElement || wanted.matches('input')
        if (isBeside && groups.some((group) => focused.matches(group) && wanted.matches(group)))
          return 'ArrowRight'
        return focused.compareDocumentPosition(wanted) & Node.DOCUMENT_POSITION_PRECEDING
          ? 'Shift+Tab'
          : 'Tab'
      })
      if (!key) return
      await this.page.keyboard.press(key)
    }
    throw new Error(`the keyboard does not reach ${await control.textContent()}`)
  }
}
