import { keepToken } from '@quorate/operating-system/browser-token'

/** The token with which `quorate lab` serves the user's files. The book and a saved run have no token. */
export let pageToken: string | undefined

export function loadPageToken(): void {
  pageToken = keepToken(window, 'quorate-lab-token')
}
