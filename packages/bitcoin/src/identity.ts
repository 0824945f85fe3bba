/** How the node identifies itself to peers and clients. */
export const identity = {
  /** Clients such as btcd's choose their calls by the version after `/Satoshi:` (BIP14). */
  agent: '/Satoshi:30.0.0/Quorate:0.8.0/',
  /** The version of Bitcoin Core whose responses and policy the node follows. */
  coreVersion: 300_000,
  protocolVersion: 70_016,
} as const
