/** The kinds of fault that a declaration can allow, each with its words in reports. Every engine notes those that it makes. */
export const faultWords = {
  crash: 'crashes',
  restart: 'restarts',
  lostWrite: 'a crash before a write reaches the disk',
  lostWithSender: "a crash that loses the sender's messages in flight",
  loss: 'lost messages',
  duplication: 'duplicated messages',
  reordering: 'reordered messages',
  delay: 'message delays',
  byzantine: 'Byzantine nodes',
  drift: 'clocks that drift',
  jump: 'clocks that jump',
} as const

export type DeclaredFault = keyof typeof faultWords
