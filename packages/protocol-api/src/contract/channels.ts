/** What the channel from one node to another may do to messages, besides delaying them. */
export interface ChannelFaults {
  readonly lose: boolean
  readonly duplicate: boolean
  /** Whether a message may arrive before one that left the same sender for the same receiver earlier. */
  readonly reorder: boolean
}

/**
 * A protocol's assumption about channels. `lossy` channels lose, duplicate and reorder messages. `reliable` channels
 * deliver each message exactly once, in any order. `fifo` channels deliver each message exactly once, and in order.
 */
export type Channels = 'lossy' | 'reliable' | 'fifo' | ChannelFaults

export const namedChannels = {
  lossy: { lose: true, duplicate: true, reorder: true },
  reliable: { lose: false, duplicate: false, reorder: true },
  fifo: { lose: false, duplicate: false, reorder: false },
} as const

/** Channels that deliver each message once or more often, in any order. */
export const atLeastOnce: ChannelFaults = { lose: false, duplicate: true, reorder: true }

export function channelFaultsOf({ channels }: { readonly channels: Channels }): ChannelFaults {
  return typeof channels === 'string' ? namedChannels[channels] : channels
}
