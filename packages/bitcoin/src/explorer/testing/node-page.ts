import type { Page } from 'playwright-core'
import { startNode, type TestNode } from '../../testing/private-network.ts'
import { eventually } from '../../testing/started.ts'

/** The link that the owner of a node opens to see one of its pages. */
export function pageLink({ url }: { readonly url: string }, path = '/'): string {
  return url + path
}

/** The markup of a page, read without a browser. */
export async function readPage(node: { readonly url: string }, path = '/'): Promise<string> {
  return await (await fetch(pageLink(node, path))).text()
}

/** The text of a page, read without a browser. */
export async function readText(node: { readonly url: string }, path = '/'): Promise<string> {
  return (await readPage(node, path)).replace(/<[^>]*>/g, '').replace(/\s+/g, ' ')
}

/** Polls the text of the elements that match, joined by bars. */
export function textIn(page: Page, selector: string) {
  return eventually(async () =>
    (await page.locator(selector).allTextContents()).join('|').replace(/\s+/g, ' '),
  )
}

/** The node takes the same ports again. */
export async function restart(node: TestNode): Promise<TestNode> {
  await node.stop()
  return await startNode({ directory: node.directory })
}
