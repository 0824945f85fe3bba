/** A worker cannot read the browser's storage, so the page sends it the page token before any request. */
export interface TokenMessage {
  readonly pageToken: string | undefined
}

export const received: { pageToken: string | undefined } = { pageToken: undefined }
