import { allOf, type Fork, type FoundBlock, Observer } from './observer.ts'

/**
 * Whether a node on the honest branch accepts the whole secret branch, and prefers its tip. It asks the rule `head` only
 * once, because a fork choice that reads the tree would take quadratic time to receive a long branch block by block.
 * @param publishedMs the node receives no secret block before this time, and each later block as soon as it is found
 */
export function switchesTo(fork: Fork, publishedMs: number, nowMs: number): boolean {
  const { rules, honest, secret } = fork
  const [head, tip] = [honest.at(-1), secret.at(-1)] as [FoundBlock, FoundBlock]
  const [heard, published] = [allOf(honest), allOf(secret, publishedMs)]
  const node = new Observer(fork, [heard, published])
  if (rules.head(head, tip, node.viewAt(nowMs)) !== tip) return false
  heard.count = 0
  return secret.every((block, index) => {
    const atMs = Math.max(publishedMs, block.data as number)
    while (((honest[heard.count]?.data as number | undefined) ?? Number.NaN) <= atMs)
      heard.count += 1
    published.count = index
    return rules.valid(block, node.viewAt(atMs))
  })
}
