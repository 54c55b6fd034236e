/** Two days of three machines. The press overheats twice, and the lathe is silent for three hours. */
export function exampleFile(): File {
  const lines = ['time,machine,celsius,state'];
  const peak = (step: number, at: number, width: number) => Math.exp(-(((step - at) / width) ** 2));
  for (let step = 0; step < 288; step++) {
    const time = new Date(Date.UTC(2025, 2, 3) + step * 600_000).toISOString();
    for (const [index, machine] of ['press', 'lathe', 'pump'].entries()) {
      if (machine === 'lathe' && step > 150 && step < 168) continue;
      const fault = machine === 'press' ? 31 * peak(step, 88, 5) + 29 * peak(step, 221, 8) : 0;
      const celsius = 70 - 12 * index + 4 * Math.sin(step / 23 + index) + Math.sin(step ** 2 + index) + fault;
      lines.push(`${time},${machine},${celsius.toFixed(1)},${fault > 20 ? 'overload' : 'running'}`);
    }
  }
  return new File([`${lines.join('\n')}\n`], 'machines.csv');
}
