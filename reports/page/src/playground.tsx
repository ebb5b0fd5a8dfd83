// The script of the playground: all that a report has, the live cluster and the course.
import { computed } from '@preact/signals';
import { Course, CourseBar } from './course/Course';
import { LiveLesson, liveLessonAt } from './course/LiveLesson';
import { ownReports } from './diagram/marks/draw';
import { drawWaits } from './diagram/marks/waits';
import { readLink } from './link/link';
import { Front } from './live/Front';
import { App } from './shell/App';
import { Catalogue } from './shell/Catalogue';
import { mount } from './shell/mount';
import { runs } from './state/runs';
import { engine, visit } from './state/session';
import './course/vocabulary';
import './live/live.css';
import './course/course.css';

ownReports.push(drawWaits);

/** The view of an address that opens no run. A folder without a course begins with its list. */
function viewOf(fragment: string) {
  if (fragment === 'scenarios' || (!engine.course && ['', 'course'].includes(fragment)))
    return 'list';
  if (fragment === 'course') return 'course';
  if (!fragment || /^live(=|&|$)/.test(fragment)) return 'live';
  return liveLessonAt(fragment) ? 'lesson' : undefined;
}

const view = computed(() => visit.value && !runs.value.length && viewOf(visit.value.fragment));

function Playground() {
  const here = visit.value;
  if (here && view.value === 'live') return <Front visit={here} />;
  if (here && view.value === 'lesson') return <LiveLesson fragment={here.fragment} />;
  if (view.value === 'course') return <Course />;
  return (
    <App start={<Catalogue />}>
      <CourseBar />
    </App>
  );
}

mount(<Playground />, (fragment) => (viewOf(fragment) ? { specs: [] } : readLink(fragment)));
