#pragma once
#include "journal/small_objects.h"
