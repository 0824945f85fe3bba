/** Calls a route of `serveJson`. */
export async function postJson<Reply>(
  port: number,
  route: string,
  body: object,
  timeoutMs = 3000,
): Promise<Reply> {
  const response = await fetch(`http://127.0.0.1:${port}/${route}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  })
  if (!response.ok) throw new Error(`/${route} answered with status ${response.status}`)
  return (await response.json()) as Reply
}
