// One sync server and three editors. To test them: quorate test ./editor.system.ts
import { defineSystem } from 'quorate/system'
import { openDocument } from './editor.ts'

export default defineSystem({
  roles: {
    server: { command: () => ['./server.ts'], env: ({ port }) => ({ PORT: port }) },
  },

  client({ server }) {
    const words = openDocument(`ws://127.0.0.1:${server.port}`).getArray<string>('words')
    return {
      insert: ({ word, share }: { word: string; share: number }) =>
        words.insert(Math.floor(share * words.length), [word]),
      read: () => words.toArray(),
    }
  },

  requests(random) {
    let count = 0
    return () => ({ type: 'insert', word: `w${++count}`, share: random.below(10) / 10 })
  },
  finalRequests: [{ type: 'read' }],

  converges: true,
  properties: {
    'no word is lost'(operations) {
      const read = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      const lost = operations.find(
        ({ request }) => request.type === 'insert' && read && !read.reply.includes(request.word),
      )
      return (
        lost &&
        read && { message: `${read.node} lacks a word of ${lost.node}`, operations: [lost, read] }
      )
    },
  },
})
