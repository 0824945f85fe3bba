/**
 * A page token keeps the other users of a computer out of a page on 127.0.0.1. The link that a command prints has
 * the token, and `browser-token.ts` keeps it in the browser.
 */

import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { isSameSecret } from './same-secret.ts'

/** The header that HTTP requires in a response with status 401. Browsers show no dialog for this scheme. */
export const tokenChallenge = ['WWW-Authenticate', 'token'] as const

export function newPageToken(): string {
  return randomBytes(16).toString('hex')
}

export function isPageToken(text: string): boolean {
  return /^[\da-f]{32}$/.test(text)
}

/** @param url a URL without a query or a fragment */
export function withToken(url: string, token: string | undefined): string {
  return token === undefined ? url : `${url}?token=${encodeURIComponent(token)}`
}

export function tokenInQuery({ url = '' }: IncomingMessage): string | undefined {
  return new URLSearchParams(/\?.*/s.exec(url)?.[0]).get('token') ?? undefined
}

/** Whether the request has the token, as `Authorization: token …` or as `?token=…`. */
export function hasToken(request: IncomingMessage, token: string): boolean {
  const inHeader = /^token +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1]
  return isSameSecret(inHeader ?? tokenInQuery(request) ?? '', token)
}
