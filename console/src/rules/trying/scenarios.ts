// Tests in the format of `varpulis test`, without their section `program`: that is the text of the editor.
import { api } from '@/api/client';
import { linesOf, type Sample } from './sample';
import { withUploads, type Uploads } from './uploads';

export const testsMax = 10;
export const inputLinesMax = 200;

export const emptyScenario = (title: string) => `# ${title}\n--- input\n\n--- expect\n`;

/** A scenario that expects what the program makes of the first lines of the sample. Throws where it cannot run. */
export async function scenarioOf(title: string, source: string, sample: Sample, uploads: Uploads): Promise<string> {
  const options = [sample.format && ` format=${sample.format}`, sample.event_type && ` type=${sample.event_type}`];
  const input = linesOf(sample.events).slice(0, inputLinesMax).join('\n');
  // Alerts are compared only where one is expected, and a scenario is rewritten only where it fails.
  const scenario = `# ${title}\n--- input${options.join('')}\n${input}\n--- expect\nalert ?\n`;
  const { rewritten, explanation } = await api.post('/api/v1/sandbox/test', withUploads(uploads, { source, scenario }));
  if (!rewritten) throw new Error(explanation);
  return rewritten;
}

/** As a file that `varpulis test` runs. */
export function scenarioFile(scenario: string, source: string): string {
  if (/^--- program/m.test(scenario)) return scenario;
  return scenario.replace(/^--- /m, () => `--- program\n${source.trimEnd()}\n--- `);
}
