import { once } from 'node:events'
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

// biome-ignore lint/suspicious/noExplicitAny: tests look into JSON of many shapes
export type Json = any

export const base64 = (text: string) => Buffer.from(text, 'latin1').toString('base64')

async function responseTo(
  method: string,
  url: string,
  body: string | Buffer,
  headers: OutgoingHttpHeaders,
) {
  // The path is sent as it is written, and the connection is used once.
  const { origin } = new URL(url)
  const sent = request(origin, {
    path: url.slice(origin.length),
    method,
    headers,
    agent: false,
  }).end(body)
  const [response] = await once(
    sent.on('error', () => {}),
    'response',
  )
  return response as IncomingMessage
}

export async function http(
  method: string,
  url: string,
  body: string | Buffer = '',
  headers: OutgoingHttpHeaders = {},
) {
  const response = await responseTo(method, url, body, headers)
  const bytes = await buffer(response)
  const text = bytes.toString()
  const json: Json =
    response.headers['content-type'] === 'application/json' && text && JSON.parse(text)
  return { status: response.statusCode, headers: response.headers, bytes, text, json }
}

/** Calls a method through the JSON gateway. */
export async function post(
  url: string,
  route: string,
  content: object = {},
  token?: string,
): Promise<Json> {
  return (
    await http(
      'POST',
      `${url}/v3/${route}`,
      JSON.stringify(content),
      token ? { authorization: token } : {},
    )
  ).json
}

/** Opens a streaming response. @returns what has come of it so far */
export async function follow(
  url: string,
  content?: object,
  headers: OutgoingHttpHeaders = {},
): Promise<() => string> {
  const response = await responseTo(
    content ? 'POST' : 'GET',
    url,
    JSON.stringify(content) ?? '',
    headers,
  )
  let text = ''
  response.setEncoding('utf8').on('data', (piece: string) => {
    text += piece
  })
  onTestFinished(() => void response.destroy())
  return () => text
}
