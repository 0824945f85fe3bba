// The types and flags of HTTP/2's frames (RFC 9113, section 6).

export const frameTypes = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const

export const flags = {
  endStream: 1,
  acknowledge: 1,
  endHeaders: 4,
  padded: 8,
  priority: 32,
} as const
