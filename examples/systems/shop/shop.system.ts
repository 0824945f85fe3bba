import { defineSystem } from 'quorate/system'

export default defineSystem({
  roles: {
    shop: {
      count: 2,
      command: () => ['./server.ts'],
      env: ({ port }) => ({ PORT: port, DATABASE_URL: 'postgres://shop:secret@localhost/shop' }),
    },
    db: { service: 'postgres', schema: './schema.sql' },
  },
  client: ({ server }) => ({
    async buy({ buyer }: { buyer: string }) {
      const response = await fetch(`http://localhost:${server.port}/${buyer}`, { method: 'POST' })
      if (!response.ok) throw new Error(await response.text())
      return { seat: Number(await response.text()) }
    },
  }),
  requests() {
    let count = 0
    return () => ({ type: 'buy', buyer: `buyer${++count}` })
  },
  properties: {
    'no seat is sold twice'(operations) {
      const sales = operations.filter(({ outcome }) => outcome === 'ok')
      for (const sale of sales) {
        const same = sales.filter(({ reply }) => reply.seat === sale.reply.seat)
        const message = `seat ${sale.reply.seat} has ${same.length} buyers`
        if (same.length > 1) return { message, operations: same }
      }
      return undefined
    },
  },
})
