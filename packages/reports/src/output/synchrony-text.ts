/** The network that a protocol assumes, such as `an asynchronous network`. */
export function synchronyText({
  synchrony,
  synchronyNote,
}: {
  readonly synchrony: string
  readonly synchronyNote?: string | undefined
}): string {
  const network = `a ${synchrony} network`.replace('a asyn', 'an asyn')
  return synchronyNote === undefined ? network : `${network} (${synchronyNote})`
}
