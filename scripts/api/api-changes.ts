/**
 * Lists the differences between two API snapshots, in lines such as `changed  Network.isolate`. What was
 * removed or changed comes first, since it may break users. Empty if they are equal.
 */
export function apiChanges(before: string, after: string): string[] {
  const [old, current] = [signaturesOf(before), signaturesOf(after)]
  // The members of a removed or added declaration are not listed one by one.
  const onlyIn = (one: Signatures, other: Signatures) =>
    [...one].filter(([path, { parent }]) => !other.has(path) && (!parent || other.has(parent)))
  const changed = [...old].flatMap(([path, { lines }]) => {
    const now = current.get(path)?.lines ?? lines
    const marked = (mark: string, these: string[], others: string[]) =>
      these.filter((line) => !others.includes(line)).map((line) => `\n    ${mark} ${line}`)
    const difference = [...marked('-', lines, now), ...marked('+', now, lines)].join('')
    return difference === '' ? [] : [`changed  ${path}${difference}`]
  })
  return [
    ...onlyIn(old, current).map(([path]) => `removed  ${path}`),
    ...changed,
    ...onlyIn(current, old).map(([path, { lines }]) => `added    ${path}\n    + ${lines[0]}`),
  ]
}

/** The lines of a snapshot by their path, such as `RunReport.metrics.bytes`. Overloads share a path. */
type Signatures = Map<string, { readonly parent: string; readonly lines: string[] }>

const namePattern =
  /^(?:(?:module|abstract|class|interface|type|function|const|let|readonly|static|protected|get|set) )*('[^']*'|"[^"]*"|[\w$]+|\[[^\]]*\]|[(<])/

function signaturesOf(snapshot: string): Signatures {
  const signatures: Signatures = new Map()
  /** By depth of indentation, the path of the latest line. */
  const paths: string[] = []
  for (const indented of snapshot.split('\n')) {
    const line = indented.trim()
    if (line === '' || line === '}') continue
    const depth = indented.indexOf(line) / 4
    const parent = paths[depth - 1] ?? ''
    const name = namePattern.exec(line)?.[1] ?? line
    // A line such as `} | {` continues the declaration that was begun at its depth.
    if (!line.startsWith('}')) paths[depth] = parent === '' ? name : `${parent}.${name}`
    const path = paths[depth] ?? parent
    const signature = signatures.get(path) ?? { parent, lines: [] }
    signature.lines.push(line)
    signatures.set(path, signature)
  }
  return signatures
}
